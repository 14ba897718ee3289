package io.jangada.objects;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a command or query has succeeded, but its result cannot be copied to the caller. Do not repeat a command.
 */
public final class ResultLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ResultLostException(@Nullable String reason) {
        super("The call has succeeded, but its result cannot be copied. " + reason);
    }
}
