package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends membership changes and leadership transfers to the node.
 *
 * <p>A change is planned on the membership that this node knows and executed only if that is still the latest one.
 * Otherwise it is planned again, until the deadline. This prevents two concurrent changes that are each valid but not
 * valid together.
 *
 * <p>Futures fail like those of {@link ClusterRequests}, or with {@link io.jangada.api.error.ChangeRefusedException} or
 * {@link io.jangada.api.error.TransferFailedException}.
 */
public final class MembershipRequests {
    /** The time limit for a new voter to receive the state. The caller that adds the voter does not wait for that. */
    private static final Duration PROMOTION_LIMIT = Duration.ofMinutes(30);

    private static final long LOOK_AGAIN_MILLIS = 10;

    private static final long REPORT_NANOS = 100_000_000;

    private final RaftNode<?> node;
    private final LeaderWatch watch;
    private final Clock clock;
    private final Deadlines deadlines;

    public MembershipRequests(RaftNode<?> node, LeaderWatch watch, Clock clock) {
        this.node = node;
        this.watch = watch;
        this.clock = clock;
        this.deadlines = new Deadlines(clock);
    }

    /** Creates a change based on the current membership, or throws the error that the client receives. */
    @FunctionalInterface
    public interface Plan extends Function<MembershipAt, MembershipChange> {}

    /** Changes the membership. The future completes when no part of the change is in progress. */
    public CompletableFuture<MembershipAt> change(Plan plan, long deadlineNanos, ScheduledExecutorService timer) {
        Supplier<CompletableFuture<MembershipAt>> action =
                () -> planned(plan, Duration.ofNanos(Math.max(1, deadlineNanos - clock.nanoTime())));
        return new RetryingRequest<>(action, watch, timer, deadlineNanos).start(deadlines);
    }

    /**
     * Adds a member. The future completes when the membership with the new member is committed. A new voter votes only
     * after it was started and has received the state.
     */
    public CompletableFuture<MembershipAt> add(
            NodeId added, Plan plan, long deadlineNanos, ScheduledExecutorService timer) {
        CompletableFuture<MembershipAt> done = new CompletableFuture<>();
        new RetryingRequest<>(() -> planned(plan, PROMOTION_LIMIT), watch, timer, deadlineNanos)
                .start(deadlines)
                .whenComplete((membership, failure) -> {
                    if (failure == null) {
                        done.complete(membership);
                    } else if (!finishIfAdded(added, done)) {
                        done.completeExceptionally(failure);
                    }
                });
        lookAgain(added, done, timer);
        return done;
    }

    private void lookAgain(NodeId added, CompletableFuture<MembershipAt> done, ScheduledExecutorService timer) {
        if (!done.isDone() && !finishIfAdded(added, done)) {
            timer.schedule(() -> lookAgain(added, done, timer), LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private boolean finishIfAdded(NodeId added, CompletableFuture<MembershipAt> done) {
        NodeStatus status = node.status();
        MembershipAt now = status.raft().membership();
        boolean there = now.membership().isMember(added) && status.raft().commitIndex() >= now.index();
        if (there) {
            // A committed joint membership always ends, but a follower may not have the entry for that yet.
            done.complete(new MembershipAt(now.index(), now.membership().leaveJoint()));
        }
        return there;
    }

    private CompletableFuture<MembershipAt> planned(Plan plan, Duration timeout) {
        MembershipAt now = node.status().raft().membership();
        try {
            return node.changeMembership(plan.apply(now).ifAt(now.index()), timeout);
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /**
     * Transfers leadership to this voter, or to the most suitable one for {@link NodeId#NONE}. Works only on the
     * leader. Waits until no membership change is in progress.
     */
    public CompletableFuture<NodeId> transfer(NodeId target, long deadlineNanos, ScheduledExecutorService timer) {
        Supplier<CompletableFuture<NodeId>> action =
                () -> node.transferLeadership(target, Duration.ofNanos(Math.max(1, deadlineNanos - clock.nanoTime())))
                        .thenApply(leader -> requireTarget(target, leader))
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(transferFailure(failure)));
        // The node reports a transfer that times out itself, shortly after the deadline.
        return new RetryingRequest<>(action, watch, timer, deadlineNanos + REPORT_NANOS).start(deadlines);
    }

    /** Another voter can win the election. etcd then waits for the target until its request times out. */
    private static NodeId requireTarget(NodeId target, NodeId leader) {
        if (!target.isNone() && !leader.equals(target)) {
            throw new ServerException(ServerError.TRANSFER_TIMED_OUT);
        }
        return leader;
    }

    private static Throwable transferFailure(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof NotLeaderException
                ? new ServerException(ServerError.NOT_LEADER)
                : RetryingRequest.translate(cause);
    }
}
