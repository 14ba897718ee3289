package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.DiskStatus;
import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus.Health;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.protocol.Raft;
import io.jangada.node.NodeConfig;
import io.jangada.node.observe.DamageReporter;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.Observers;
import io.jangada.node.observe.PublishedProgress;
import io.jangada.node.request.RequestErrors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports what the event loop sees to the log, to the observers, and to the methods of the node that return its state.
 * Only the thread of the loop uses this, except for the methods that are marked as thread-safe.
 */
public final class LoopReports {
    private static final Logger LOG = LoggerFactory.getLogger(LoopReports.class);

    /** A program that gives its own advice for a rejected node disables this logger. */
    private static final Logger REJECTION = LoggerFactory.getLogger(LoopReports.class.getName() + ".Rejection");

    private final Observers observers;
    private final Meters meters;
    private final DamageReporter damage;
    private final PublishedProgress progress;

    private boolean removed;
    private NodeId rejecting = NodeId.NONE;
    private Health health = Health.RUNNING;
    private volatile boolean heardFromLeader;
    /** The time of the last message of a leader, or of the start. */
    private volatile long leaderHeardAtNanos;

    public LoopReports(NodeConfig config, Observers observers, Meters meters) {
        this.observers = observers;
        this.meters = meters;
        this.leaderHeardAtNanos = meters.nanoTime();
        this.damage = new DamageReporter(config.raft().self());
        this.progress = new PublishedProgress(observers);
    }

    /** Records a message after the step that has handled it. */
    void received(Message message, RaftStatus status, long nowNanos) {
        if (meters.isOn()) {
            long nanos = meters.nanoTime() - nowNanos;
            meters.each(listener -> listener.messageHandled(message.getClass().getSimpleName(), nanos));
        }
        boolean current = message.term() == status.term();
        if (current && message.from().equals(status.leader())) {
            leaderHeard(nowNanos);
        }
        if (message instanceof VoteRequest) {
            observers.publish(new NodeEvent.VoteRequested(message.from(), status.term()));
        } else if (message instanceof SnapshotResponse response && current && status.leads()) {
            answered(response);
        }
    }

    private void answered(SnapshotResponse response) {
        if (response.outcome() == SnapshotOutcome.INSTALLED) {
            observers.publish(new NodeEvent.SnapshotSent(response.from(), response.snapshotIndex()));
        } else if (response.outcome() == SnapshotOutcome.REJECTED) {
            observers.publish(new NodeEvent.SnapshotFailed(
                    response.snapshotIndex(), response.from(), "the member could not store the snapshot"));
        }
    }

    /** Records a heartbeat of the leader's host. */
    public void leaderContact(long atNanos) {
        leaderHeard(Math.max(leaderHeardAtNanos, atNanos));
    }

    private void leaderHeard(long nowNanos) {
        leaderHeardAtNanos = nowNanos;
        if (!heardFromLeader) {
            heardFromLeader = true;
        }
    }

    /** Returns the age of the last message of a leader or its host. Thread-safe. */
    public Optional<Duration> sinceLeaderContact(boolean leads, OptionalLong hostHeardAtNanos, long nowNanos) {
        if (leads) {
            return Optional.of(Duration.ZERO);
        }
        long heardAtNanos = Math.max(leaderHeardAtNanos, hostHeardAtNanos.orElse(Long.MIN_VALUE));
        return heardFromLeader ? Optional.of(Duration.ofNanos(Math.max(0, nowNanos - heardAtNanos))) : Optional.empty();
    }

    /** Returns the latest progress of the other members. Thread-safe. */
    public List<PeerProgress> progress() {
        return progress.latest();
    }

    /** Returns whether a step has changed only indexes, about which no listener is informed. */
    boolean isReported(RaftStatus previous, RaftStatus current, Raft raft) {
        return current.term() == previous.term()
                && current.role() == previous.role()
                && current.leader().equals(previous.leader())
                && current.membership().equals(previous.membership())
                && raft.isRemoved() == removed
                && raft.rejectedBy().equals(rejecting);
    }

    /** Reports the changes of a step. */
    void statusChanged(RaftStatus previous, RaftStatus current, boolean nowRemoved) {
        long term = current.term();
        if (term != previous.term()) {
            observers.publish(new NodeEvent.TermChanged(term));
        }
        if (current.role() != previous.role()) {
            observers.publish(new NodeEvent.RoleChanged(current.role(), previous.role(), term));
            meters.each(listener -> listener.roleChanged(current.role(), term));
        }
        boolean sameLeader = current.leader().equals(previous.leader());
        if (!sameLeader || (term != previous.term() && !current.leader().isNone())) {
            leaderChanged(current.leader(), term);
        }
        if (!current.membership().equals(previous.membership())) {
            observers.publish(new NodeEvent.MembershipChanged(current.membership(), previous.membership()));
        }
        if (nowRemoved != removed) {
            removed = nowRemoved;
            if (removed) {
                reportRemoval(current);
            }
        }
    }

    /** Logs that a peer has begun to reject this node, and returns whether that is so. */
    boolean isNewlyRejected(NodeId self, NodeId rejectedBy) {
        boolean begins = rejecting.isNone() && !rejectedBy.isNone();
        rejecting = rejectedBy;
        if (begins) {
            REJECTION.error(inGroup("{}"), RequestErrors.rejected(self, rejectedBy));
        }
        return begins;
    }

    private void leaderChanged(NodeId leader, long term) {
        observers.publish(new NodeEvent.LeaderChanged(leader, term));
        if (!leader.isNone()) {
            long nanos = meters.nanoTime() - leaderHeardAtNanos;
            meters.each(listener -> listener.leaderFound(term, nanos));
        }
    }

    private void reportRemoval(RaftStatus current) {
        LOG.warn(
                inGroup("node {} was removed from its group, and rejects all requests. The last members"
                        + " that it knows are {}. {}"),
                current.self(),
                RequestErrors.otherMembers(current),
                RequestErrors.afterRemoval());
        observers.publish(new NodeEvent.Removed(current.membership()));
    }

    void diskChanged(DiskStatus disk) {
        observers.publish(new NodeEvent.DiskChanged(disk));
    }

    /** Reports the end of the node, once for each state of health. */
    void healthChanged(Health current, @Nullable Throwable failure) {
        if (current != health) {
            observers.publish(new NodeEvent.HealthChanged(current, failure));
            health = current;
        }
    }

    /** Returns the argument for {@link #workEnded}. */
    long workStarts() {
        return meters.isOn() ? meters.nanoTime() : Long.MIN_VALUE;
    }

    void workEnded(long startNanos) {
        if (startNanos != Long.MIN_VALUE) {
            long nanos = meters.nanoTime() - startNanos;
            meters.each(listener -> listener.loopWorked(nanos));
        }
    }

    void turnEnded(Raft raft, RaftStatus status, boolean checks, Timing timing, long nowNanos) {
        damage.observe(status.damage(), nowNanos);
        if (status.leads()) {
            leaderHeard(nowNanos);
        }
        progress.update(raft, status.leads(), checks, timing, nowNanos);
    }
}
