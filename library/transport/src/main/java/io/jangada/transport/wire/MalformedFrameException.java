package io.jangada.transport.wire;

/** Thrown for bytes that no node of this version sends. The connection must be closed. */
public final class MalformedFrameException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates an exception without a stack trace, because the message describes the invalid bytes. */
    public MalformedFrameException(String message) {
        super(message, null, false, false);
    }
}
