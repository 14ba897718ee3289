package io.jangada.api;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One term in which this node leads its group. A job of {@link RaftNode#whileLeading} gets it. Thread-safe.
 *
 * <p>A node learns of its successor with a delay, so two nodes can be active for a moment. {@link #propose} is safe
 * nevertheless. For effects outside the group, use {@link #term} as a fencing token.
 *
 * @param <R> the result of a command
 */
public interface Leadership<R extends @Nullable Object> {
    /** Returns the term. Each later leadership in this group has a higher one, also after a recovery. */
    long term();

    /** Returns false as soon as this node knows that the leadership has ended, or the job is removed. */
    boolean isActive();

    /**
     * Returns a future that completes when the leadership has ended, also if the node fails or is closed, or the job is
     * removed. It completes on a thread of the node, before the next start of the job, so a dependent action must not
     * block.
     */
    CompletableFuture<Void> ended();

    /**
     * Replicates a command, as {@link RaftNode#propose(byte[])} does, but only as an entry of this term. So it never
     * takes effect after a command of a later leader. If the leadership ends too early, the future fails with a
     * {@link io.jangada.api.error.NotLeaderException}.
     */
    CompletableFuture<R> propose(byte[] command);
}
