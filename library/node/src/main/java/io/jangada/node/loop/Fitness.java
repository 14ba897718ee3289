package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.replication.Forwarded;
import io.jangada.core.replication.ForwardedCodec;
import io.jangada.core.step.Event;
import io.jangada.node.bootstrap.InstanceLife;
import io.jangada.node.bootstrap.InstanceState;
import io.jangada.node.observe.DiskHealth;
import io.jangada.node.observe.Slowness;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges whether this node is fit to lead. A follower reports that to its leader. A leader transfers its leadership to
 * a {@linkplain Raft#isFitToLead fit voter} if it is unfit itself, or if a member asks. Only for the thread of the
 * loop.
 */
final class Fitness {
    private static final Logger LOG = LoggerFactory.getLogger(Fitness.class);

    private final Raft raft;
    private final InstanceLife life;
    private final DiskHealth disk;
    private final Slowness slowness;
    private final LongSupplier appliedIndex;
    private final BlockedLeader blocked;
    private long timeoutNanos;
    /** The earliest time of the next attempt because of a full disk. */
    private long nextAttemptNanos = Long.MIN_VALUE;
    /** The entries that the target of that attempt must have; -1 if no attempt is open. */
    private long requiredIndex = -1;
    /** The term in which this node has last reported that it is unfit; 0 if it has reported its recovery since. */
    private long unfitTerm;

    private boolean reportedNoSpace;

    /** The term and the time of the latest transfer on request. */
    private long requestedTerm;

    private long requestedAtNanos;

    Fitness(Timing timing, LoopTimers timers, LongSupplier appliedIndex, InstanceLife life, DiskHealth disk) {
        this.disk = disk;
        this.life = life;
        this.raft = timers.raft;
        this.slowness = timers.slowness;
        this.appliedIndex = appliedIndex;
        this.timeoutNanos = timing.electionTimeoutMaxNanos();
        this.blocked = new BlockedLeader(timeoutNanos, slowness);
    }

    void setTiming(Timing timing) {
        timeoutNanos = timing.electionTimeoutMaxNanos();
        blocked.setTimeoutNanos(timeoutNanos);
    }

    private boolean isFit(long nowNanos) {
        return life.state() != InstanceState.OUTVOTED
                && raft.hasAmpleSpace()
                && !raft.diskStall(nowNanos).isThere()
                && !blocked.isBlocked(appliedIndex.getAsLong(), nowNanos)
                && !slowness.rests(nowNanos);
    }

    private boolean hasNoSpace() {
        return disk.space().level() == SpaceLevel.EXHAUSTED;
    }

    /** Returns the value for {@link HeartbeatResponse#delayNanos}. */
    long delayNanos(long nowNanos) {
        if (hasNoSpace()) {
            return HeartbeatResponse.NO_SPACE;
        }
        return isFit(nowNanos) ? slowness.reportNanos(nowNanos) : Long.MAX_VALUE;
    }

    /** Reports a change of the fitness without a request, because a busy or idle leader sends no heartbeats. */
    void report(RaftStatus status, long nowNanos, Consumer<Message> transport) {
        long term = isFit(nowNanos) ? 0 : status.term();
        // A durable entry shows that the term is durable.
        if ((term != unfitTerm || hasNoSpace() != reportedNoSpace)
                && !status.leads()
                && !status.leader().isNone()
                && raft.termAt(status.persistedIndex()) == status.term()) {
            unfitTerm = term;
            reportedNoSpace = hasNoSpace();
            transport.accept(
                    new HeartbeatResponse(status.self(), status.leader(), status.term(), 0, status.lastIndex()));
        }
    }

    /** Returns a read if this leader looks for a successor. Its heartbeats bring current reports. */
    @Nullable
    Event check(RaftStatus status, boolean rejectsCommands, long nowNanos) {
        Event probe = blocked.check(status, appliedIndex.getAsLong(), rejectsCommands, nowNanos);
        if (!status.leads() || raft.hasAmpleSpace()) {
            requiredIndex = -1;
            nextAttemptNanos = Long.MIN_VALUE;
        } else if (nowNanos >= nextAttemptNanos) {
            requiredIndex = status.commitIndex();
            nextAttemptNanos = nowNanos + timeoutNanos;
            return BlockedLeader.PROBE;
        }
        return probe;
    }

    /** Returns a transfer if this message requests one, or shows a successor that this leader looks for. */
    @Nullable
    Event received(Message message, RaftStatus status, long nowNanos) {
        if (ForwardedCodec.decodeNotice(message) instanceof Forwarded.Transfer request) {
            boolean valid = status.leads()
                    && request.term() == status.term()
                    && status.currentMembership().isMember(message.from());
            return valid ? transferIfFit(request.target(), nowNanos) : null;
        }
        boolean seeks = requiredIndex >= 0 || blocked.seeksTarget();
        if (!seeks || !(message instanceof HeartbeatResponse response) || !raft.isFitToLead(message.from(), nowNanos)) {
            return null;
        }
        // If the transport carries no reports, the leadership could circle between full disks.
        if (requiredIndex >= 0 && response.lastLogIndex() >= requiredIndex && response.delayNanos() >= 0) {
            requiredIndex = -1;
            nextAttemptNanos = nowNanos + BlockedLeader.TIMEOUTS * timeoutNanos;
            LOG.warn(
                    inGroup("node {} transfers its leadership to node {}: its disk is nearly full. Free space on it"),
                    status.self(),
                    message.from());
            return new Event.Transfer(BlockedLeader.NO_REQUEST, message.from(), timeoutNanos);
        }
        return blocked.received(response, status, nowNanos);
    }

    /** Returns a transfer if the target is fit, and otherwise a read that updates the reports for the next request. */
    Event transferIfFit(NodeId target, long nowNanos) {
        RaftStatus status = raft.status();
        long term = status.term();
        boolean changes = status.membership().index() > status.commitIndex()
                || status.currentMembership().isJoint();
        // A transfer that fails stops the group for a timeout, so its repetitions need pauses.
        if (changes
                || !raft.isFitToLead(target, nowNanos)
                || (term == requestedTerm && nowNanos - requestedAtNanos < 4 * timeoutNanos)) {
            return BlockedLeader.PROBE;
        }
        requestedTerm = term;
        requestedAtNanos = nowNanos;
        return new Event.Transfer(BlockedLeader.NO_REQUEST, target, timeoutNanos);
    }
}
