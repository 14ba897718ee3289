package io.jangada.api.error;

import io.jangada.api.GroupId;
import java.util.Optional;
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
                CommandRejectedException,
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
    /** The value of the group; 0 if there is none, because no node of a host has that id. */
    private volatile long group;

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
     * <p>Returns false for an {@link OutcomeUnknownException}, and for a {@link CommandTooLargeException} or
     * {@link CommandRejectedException}, which each attempt would get. {@link #hadNoEffect} distinguishes them.
     */
    public final boolean safeToRetry() {
        return safeToRetry;
    }

    /** Returns whether it is certain that the request had no effect and will never have one. */
    public boolean hadNoEffect() {
        return safeToRetry;
    }

    /** Returns the group of the request, if its node runs on a host. The message then starts with that group. */
    public final Optional<GroupId> group() {
        return group == 0 ? Optional.empty() : Optional.of(new GroupId(group));
    }

    /** Sets the {@link #group}, unless it is set already. Nodes and clients call this before they fail a request. */
    public final void initGroup(GroupId id) {
        if (group == 0) {
            group = id.value();
        }
    }

    @Override
    public @Nullable String getMessage() {
        return group == 0 ? super.getMessage() : "group " + new GroupId(group) + ": " + super.getMessage();
    }
}
