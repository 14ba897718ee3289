package io.jangada.api.error;

import java.io.Serial;

/**
 * Thrown if a client session has ended: it was closed, or no command arrived from it for its time to live. Open another
 * one.
 *
 * <p>{@link #safeToRetry} returns true if the command had no effect. It returns false if the command had been sent
 * before without an answer, because the group no longer knows whether it took effect.
 */
public final class SessionExpiredException extends RaftException {
    @Serial
    private static final long serialVersionUID = 1L;

    public SessionExpiredException(String message, boolean safeToRetry) {
        super(message, safeToRetry);
    }
}
