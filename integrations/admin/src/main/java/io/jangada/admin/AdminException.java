package io.jangada.admin;

import java.io.Serial;

/** Thrown if a task of a {@link GroupAdmin} fails. The message says why, what has changed, and what to do. */
public final class AdminException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean safeToRetry;

    AdminException(String message, boolean safeToRetry) {
        super(message);
        this.safeToRetry = safeToRetry;
    }

    /**
     * Returns whether the cause is temporary, such as an election or a host that is down. Repeat the same call then.
     */
    public boolean safeToRetry() {
        return safeToRetry;
    }
}
