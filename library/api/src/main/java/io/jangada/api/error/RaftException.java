package io.jangada.api.error;

import org.jspecify.annotations.Nullable;

/**
 * The base class of the exceptions with which a request to a node can fail.
 *
 * <pre>{@code
 * node.propose(command).whenComplete((result, failure) -> {
 *     if (failure instanceof RaftException known && known.safeToRetry()) {
 *         retryLater(command);
 *     }
 * });
 * }</pre>
 */
public abstract sealed class RaftException extends RuntimeException
        permits NotLeaderException,
                OverloadedException,
                CommandTooLargeException,
                OutcomeUnknownException,
                ReadTimeoutException,
                ChangeRefusedException,
                TransferFailedException,
                SnapshotFailedException,
                SessionExpiredException,
                NodeClosedException,
                NodeFailedException {
    private static final long serialVersionUID = 1L;

    private final boolean safeToRetry;

    RaftException(String message, boolean safeToRetry) {
        this(message, safeToRetry, null);
    }

    RaftException(String message, boolean safeToRetry, @Nullable Throwable cause) {
        super(message, cause);
        this.safeToRetry = safeToRetry;
    }

    /**
     * Returns whether to send the same request again: it had no effect, so it cannot take effect twice, and the next
     * attempt can succeed. After a {@link NodeClosedException} or {@link NodeFailedException}, send it to another node.
     * After a {@link SessionExpiredException}, send it in another session.
     *
     * <p>Returns false for an {@link OutcomeUnknownException}, and for a {@link CommandTooLargeException}, because the
     * same command is too large each time. {@link #hadNoEffect} distinguishes them.
     */
    public final boolean safeToRetry() {
        return safeToRetry;
    }

    /** Returns whether it is certain that the request had no effect and will never have one. */
    public boolean hadNoEffect() {
        return safeToRetry;
    }
}
