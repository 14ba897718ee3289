package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends client requests to the node.
 *
 * <ul>
 *   <li>During an election, and while the node is overloaded, requests wait until their deadline.
 *   <li>A command with an unknown outcome is never repeated, unless it is {@linkplain #proposeUrgently urgent}.
 *   <li>The number of requests in progress is limited.
 *   <li>Futures fail with {@link ServerException}. They complete on threads of the node or of the timer, so do not
 *       block in their callbacks.
 * </ul>
 *
 * @param <R> the result of a command
 */
public final class ClusterRequests<R> {
    private final RaftNode<R> node;
    private final LeaderWatch watch;
    private final int maxPending;
    private final AtomicInteger pending = new AtomicInteger();
    private final Deadlines deadlines = new Deadlines();

    public ClusterRequests(RaftNode<R> node, LeaderWatch watch, int maxPending) {
        this.node = node;
        this.watch = watch;
        this.maxPending = maxPending;
    }

    /**
     * Replicates a command.
     *
     * @param deadlineNanos the deadline, a time of {@link System#nanoTime}
     * @param timer checks the deadline
     */
    public CompletableFuture<R> propose(byte[] command, long deadlineNanos, ScheduledExecutorService timer) {
        return admit(() -> proposeUnlessLagging(command), deadlineNanos, timer);
    }

    /** Replicates a command. The guard runs or rejects each attempt. */
    CompletableFuture<R> propose(
            byte[] command,
            Function<Supplier<CompletableFuture<R>>, CompletableFuture<R>> guard,
            long deadlineNanos,
            ScheduledExecutorService timer) {
        return admit(() -> guard.apply(() -> proposeUnlessLagging(command)), deadlineNanos, timer);
    }

    private CompletableFuture<R> proposeUnlessLagging(byte[] command) {
        NodeStatus status = node.status();
        return status.raft().commitIndex() - status.appliedIndex() > Limit.APPLY_LAG.value()
                ? CompletableFuture.failedFuture(new ServerException(Limit.APPLY_LAG))
                : node.propose(command);
    }

    /**
     * Replicates a command that clients must not be able to crowd out. The limits of this class do not apply, so the
     * caller must limit the number of such commands. The command is repeated if the node is overloaded or the outcome
     * is unknown, so it must be idempotent.
     */
    public CompletableFuture<R> proposeUrgently(byte[] command, long deadlineNanos, ScheduledExecutorService timer) {
        return new RetryingRequest<>(() -> node.propose(command), watch, timer, deadlineNanos)
                .idempotent()
                .start(deadlines);
    }

    /** Returns a future that completes when this node's store is recent enough for a linearizable read. */
    public CompletableFuture<Long> readBarrier(long deadlineNanos, ScheduledExecutorService timer) {
        return admit(node::readBarrier, deadlineNanos, timer);
    }

    /** Returns the number of requests in progress. */
    public int pending() {
        return pending.get();
    }

    private <T> CompletableFuture<T> admit(
            Supplier<CompletableFuture<T>> action, long deadlineNanos, ScheduledExecutorService timer) {
        if (pending.incrementAndGet() > maxPending) {
            pending.decrementAndGet();
            return CompletableFuture.failedFuture(new ServerException(Limit.PENDING_REQUESTS));
        }
        return new RetryingRequest<>(action, watch, timer, deadlineNanos)
                .start(deadlines)
                .whenComplete((value, failure) -> pending.decrementAndGet());
    }
}
