package io.jangada.api.error;

/** Thrown if no majority confirmed a read in time. A read changes nothing, so it is safe to retry. */
public final class ReadTimeoutException extends RaftException {
    private static final long serialVersionUID = 1L;

    public ReadTimeoutException(String message) {
        super(message, true);
    }
}
