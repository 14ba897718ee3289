package io.jangada.coordination;

/**
 * Thrown if a thread uses a lock that it has lost. Another instance may hold the lock, and may have held it during the
 * latest work of this thread.
 */
public final class LockLostException extends IllegalMonitorStateException {
    private static final long serialVersionUID = 1L;

    LockLostException(String message) {
        super(message);
    }
}
