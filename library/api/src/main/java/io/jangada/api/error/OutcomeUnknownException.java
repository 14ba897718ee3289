package io.jangada.api.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a command may or may not take effect, now or later, because the leader or the connection to it was lost or
 * the time ran out. Retry only a command that may take effect twice. For others, first read whether it took effect, or
 * use {@code io.jangada.session.Session}.
 */
public final class OutcomeUnknownException extends RaftException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message, false);
    }

    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super(message, false, cause);
    }
}
