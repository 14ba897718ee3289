package io.jangada.api.error;

/**
 * Thrown if a limit of the node is reached. The request had no effect: retry after a pause.
 *
 * <p>It has no stack trace, because creating one costs about as much as replicating a command.
 */
public final class OverloadedException extends RaftException {
    private static final long serialVersionUID = 1L;

    /** The kinds of limits. */
    public enum Limit {
        /** The amount of unfinished work, or a running restore. Retry after a pause. */
        WORK,
        /** The free space on the disk of this node or of the leader. Retry after space has been freed. */
        SPACE
    }

    private final Limit limit;

    /** Creates an exception with the limit {@link Limit#WORK}. */
    public OverloadedException(String message) {
        this(Limit.WORK, message);
    }

    public OverloadedException(Limit limit, String message) {
        super(message, true);
        this.limit = limit;
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    /** Returns which limit is reached. */
    public Limit limit() {
        return limit;
    }
}
