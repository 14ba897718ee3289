package io.jangada.node.leadership;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.TransferFailedException;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.Message;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import io.jangada.core.step.TransferOutcome;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership of a node that is about to close, so that its group needs no election timeout. The node then
 * waits for a barrier of the next leader. Until then it still answers the commands that were forwarded to it, and its
 * own commands finish.
 *
 * <p>The exit ends early if no voter can take over. The messages that the transport drops show that sooner than a
 * timeout. Thread-safe.
 */
public final class LeaderExit {
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final RaftNode<?> node;
    private final Clock clock;
    /** The peers for which the transport has dropped a message, and that have not been heard since. */
    private final Set<NodeId> unreachable = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean requested = new AtomicBoolean();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private volatile boolean active;
    private volatile long untilNanos;

    public LeaderExit(RaftNode<?> node, Clock clock) {
        this.node = node;
        this.clock = clock;
    }

    /** Starts the exit, unless it has started before. The future never fails. */
    public CompletableFuture<Void> begin() {
        if (!requested.getAndSet(true)) {
            untilNanos = clock.nanoTime()
                    + Math.min(MAX_NANOS, node.settings().timing().electionTimeoutMaxNanos());
            NodeStatus status = node.status();
            if (status.health() == NodeStatus.Health.RUNNING && status.raft().leads() && canElect(status.raft())) {
                active = true;
                transferTo(NodeId.NONE);
            } else {
                done.complete(null);
            }
        }
        return done.copy();
    }

    /** Starts the exit, and blocks until it ends or its time is over. Ignores interrupts. */
    public void await() {
        begin().completeOnTimeout(null, Math.min(MAX_NANOS, left().toNanos()), TimeUnit.NANOSECONDS)
                .join();
        done.complete(null);
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(1, untilNanos - clock.nanoTime()));
    }

    private boolean canElect(RaftStatus status) {
        Membership members = status.currentMembership();
        return members.voters().stream().anyMatch(voter -> mayLead(status, voter))
                && Quorum.isMajority(members, voter -> !unreachable.contains(voter));
    }

    private boolean mayLead(RaftStatus status, NodeId member) {
        Membership members = status.currentMembership();
        return !member.equals(status.self())
                && members.isVoter(member)
                && members.infoOf(member).priority() >= 0
                && !unreachable.contains(member);
    }

    private void transferTo(NodeId target) {
        if (done.isDone() || clock.nanoTime() - untilNanos >= 0) {
            done.complete(null);
        } else {
            node.transferLeadership(target, left()).whenComplete((leader, failure) -> transferEnded(failure));
        }
    }

    private void transferEnded(@Nullable Throwable failure) {
        if (!(failure instanceof TransferFailedException failed)) {
            node.barrier(left()).whenComplete((index, late) -> done.complete(null));
        } else if (failed.outcome() == TransferOutcome.ABORTED) {
            transferTo(NodeId.NONE);
        } else if (failed.outcome() == TransferOutcome.CHANGE_OPEN || failed.outcome() == TransferOutcome.BUSY) {
            // The barrier paces the attempts: it takes one round trip.
            node.barrier(left()).whenComplete((index, late) -> {
                if (late == null) {
                    transferTo(NodeId.NONE);
                } else {
                    done.complete(null);
                }
            });
        } else {
            done.complete(null);
        }
    }

    /** Records a message or a new connection of a peer. */
    public void heard(NodeId peer) {
        if (!unreachable.isEmpty()) {
            unreachable.remove(peer);
        }
    }

    /** Records a message that the transport has dropped. */
    public void notSent(Message message) {
        unreachable.add(message.to());
        if (!active || done.isDone()) {
            return;
        }
        RaftStatus status = node.status().raft();
        if (!canElect(status) || message.to().equals(status.leader())) {
            done.complete(null);
        } else if (message instanceof TimeoutNow) {
            node.abortTransfer();
        }
    }
}
