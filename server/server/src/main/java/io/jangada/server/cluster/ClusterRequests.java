package io.jangada.server.cluster;

import static java.util.Objects.requireNonNull;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Clock;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
    private static final Set<ServerError> OUTAGES =
            Set.of(ServerError.TIMED_OUT, ServerError.NO_LEADER, ServerError.LEADER_FAILED, ServerError.STOPPED);

    private final RaftNode<R> node;
    private final LeaderWatch watch;
    private final int maxPending;
    private final AtomicInteger pending = new AtomicInteger();
    private final LongAdder pendingProposals = new LongAdder();
    private final LongAdder failedProposals = new LongAdder();
    private final LongAdder failedReads = new LongAdder();
    private final LongAdder slowReads = new LongAdder();
    private final BiConsumer<Object, Throwable> proposalEnded = this::proposalEnded;
    private final BiConsumer<Object, Throwable> readEnded = this::readEnded;
    private final Clock clock;
    private final Deadlines deadlines;

    /** The shared barrier in progress, or the last one. The lock of this object guards it and the next one. */
    private CompletableFuture<Long> sharedBarrier = CompletableFuture.completedFuture(0L);

    private @Nullable CompletableFuture<Long> nextSharedBarrier;

    public ClusterRequests(RaftNode<R> node, LeaderWatch watch, int maxPending, Clock clock) {
        this.node = node;
        this.watch = watch;
        this.maxPending = maxPending;
        this.clock = clock;
        this.deadlines = new Deadlines(clock);
    }

    /** Returns the clock of all deadlines. */
    public Clock clock() {
        return clock;
    }

    /** Returns the deadline of a request that starts now. */
    public long deadlineAfter(Duration timeout) {
        return clock.nanoTime() + timeout.toNanos();
    }

    /**
     * Replicates a command.
     *
     * @param guard runs or rejects each attempt
     * @param deadlineNanos the deadline, a time of the {@link #clock}
     * @param timer checks the deadline
     */
    CompletableFuture<R> propose(
            byte[] command,
            Function<Supplier<CompletableFuture<R>>, CompletableFuture<R>> guard,
            long deadlineNanos,
            ScheduledExecutorService timer) {
        return admit(() -> guard.apply(() -> proposeUnlessLagging(command)), true, deadlineNanos, timer);
    }

    private CompletableFuture<R> proposeUnlessLagging(byte[] command) {
        NodeStatus status = node.status();
        return status.raft().commitIndex() - status.appliedIndex() > Limit.APPLY_LAG.value()
                ? CompletableFuture.failedFuture(new ServerException(Limit.APPLY_LAG))
                : node.propose(command);
    }

    /** Replicates a command of the kind {@link Writes.Kind#URGENT}. */
    CompletableFuture<R> proposeUrgently(byte[] command, long deadlineNanos, ScheduledExecutorService timer) {
        return new RetryingRequest<>(() -> node.propose(command), watch, timer, deadlineNanos)
                .idempotent()
                .start(deadlines);
    }

    /** Returns a future that completes when this node's store is recent enough for a linearizable read. */
    public CompletableFuture<Long> readBarrier(long deadlineNanos, ScheduledExecutorService timer) {
        return admit(node::readBarrier, false, deadlineNanos, timer);
    }

    /** Returns a read barrier to which the limits of this class do not apply. */
    CompletableFuture<Long> urgentBarrier(long deadlineNanos, ScheduledExecutorService timer) {
        return new RetryingRequest<>(node::readBarrier, watch, timer, deadlineNanos)
                .idempotent()
                .start(deadlines);
    }

    /** Returns a read barrier that any number of callers share. Only one is in progress at a time. */
    public synchronized CompletableFuture<Long> sharedBarrier(Duration timeout, ScheduledExecutorService timer) {
        if (nextSharedBarrier == null) {
            long deadlineNanos = deadlineAfter(timeout);
            // The barrier in progress may have started before a change that the caller knows.
            nextSharedBarrier = sharedBarrier
                    .exceptionally(failure -> 0L)
                    .thenComposeAsync(
                            previous -> {
                                synchronized (this) {
                                    sharedBarrier = requireNonNull(nextSharedBarrier);
                                    nextSharedBarrier = null;
                                }
                                return urgentBarrier(deadlineNanos, timer);
                            },
                            timer);
        }
        return nextSharedBarrier;
    }

    public LeaderWatch watch() {
        return watch;
    }

    /** Returns the number of requests in progress. */
    public int pending() {
        return pending.get();
    }

    /** Returns the number of commands in progress, without the urgent ones. */
    public long pendingProposals() {
        return Math.max(0, pendingProposals.sum());
    }

    /** Returns the number of commands that have failed for lack of a leader or of a majority. */
    public long failedProposals() {
        return failedProposals.sum();
    }

    /** Returns the number of read barriers that have failed for lack of a leader or of a majority. */
    public long failedReads() {
        return failedReads.sum();
    }

    /** Returns the number of read barriers that have reached their deadline. */
    public long slowReads() {
        return slowReads.sum();
    }

    private <T> CompletableFuture<T> admit(
            Supplier<CompletableFuture<T>> action,
            boolean proposal,
            long deadlineNanos,
            ScheduledExecutorService timer) {
        if (pending.incrementAndGet() > maxPending) {
            pending.decrementAndGet();
            return CompletableFuture.failedFuture(new ServerException(Limit.PENDING_REQUESTS));
        }
        pendingProposals.add(proposal ? 1 : 0);
        return new RetryingRequest<>(action, watch, timer, deadlineNanos)
                .start(deadlines)
                .whenComplete(proposal ? proposalEnded : readEnded);
    }

    private void proposalEnded(@Nullable Object result, @Nullable Throwable failure) {
        pending.decrementAndGet();
        pendingProposals.decrement();
        if (isOutage(failure)) {
            failedProposals.increment();
        }
    }

    private void readEnded(@Nullable Object result, @Nullable Throwable failure) {
        pending.decrementAndGet();
        if (isOutage(failure)) {
            failedReads.increment();
        }
        if (failure instanceof ServerException known
                && (known.error() == ServerError.TIMED_OUT || known.error() == ServerError.NO_LEADER)) {
            slowReads.increment();
        }
    }

    /** As in etcd, a rejection because of a limit or quota is not a failure of the consensus. */
    private static boolean isOutage(@Nullable Throwable failure) {
        return failure instanceof ServerException known && OUTAGES.contains(known.error());
    }
}
