package io.jangada.api.error;

/**
 * Thrown if the node has failed and rejects all requests. The request had no effect: retry on another node. The cause
 * is the error that stopped this one; remove it and start the node again.
 *
 * <p>If {@code StateMachine.apply} throws it, the node stops without blaming the command, and offers no skip.
 */
public final class NodeFailedException extends RaftException {
    private static final long serialVersionUID = 1L;

    public NodeFailedException(String message, Throwable cause) {
        super(message, true, cause);
    }
}
