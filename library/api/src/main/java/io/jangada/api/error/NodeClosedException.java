package io.jangada.api.error;

/** Thrown if the node was closed before it accepted the request. The request had no effect: retry on another node. */
public final class NodeClosedException extends RaftException {
    private static final long serialVersionUID = 1L;

    public NodeClosedException(String message) {
        super(message, true);
    }
}
