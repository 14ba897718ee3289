package io.jangada.node.leadership;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.notice.Notice;
import io.jangada.core.step.Event;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.life.Standing;
import io.jangada.node.observe.Slowness;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges whether this node is fit to lead. A follower reports that to its leader. A leader transfers its leadership to
 * a {@linkplain Raft#isFitToLead fit voter} if it is unfit itself, or if a member asks. Only for the thread of the
 * loop.
 */
public final class Fitness implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(Fitness.class);

    private final Raft raft;
    private final Standing standing;
    private final LongPredicate overloaded;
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

    /** @param overloaded tests whether this node has recently rejected a command because of overload */
    public Fitness(
            Timing timing,
            Raft raft,
            Standing standing,
            Slowness slowness,
            LongSupplier appliedIndex,
            LongPredicate overloaded) {
        this.standing = standing;
        this.overloaded = overloaded;
        this.raft = raft;
        this.slowness = slowness;
        this.appliedIndex = appliedIndex;
        this.timeoutNanos = timing.electionTimeoutMaxNanos();
        this.blocked = new BlockedLeader(timeoutNanos, slowness);
    }

    @Override
    public long run(Turn turn) {
        timeoutNanos = turn.electionNanos();
        blocked.setTimeoutNanos(timeoutNanos);
        turn.step(check(turn.status(), turn.nowNanos()));
        if (!turn.hasFailed()) {
            reportChange(turn.status(), turn);
        }
        return WITH_TICKS;
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        Notice.Transfer request = (Notice.Transfer) notice;
        if (turn.status().leads()
                && request.term() == turn.status().term()
                && turn.members().isMember(from)) {
            turn.step(transferIfFit(request.target(), turn.nowNanos()));
        }
    }

    @Override
    public void receive(Message message, Turn turn) {
        turn.step(received(message, turn.status(), turn.nowNanos()));
    }

    private boolean isFit(long nowNanos) {
        return !standing.isOutvoted()
                && raft.hasAmpleSpace()
                && !raft.diskStall(nowNanos).isThere()
                && !blocked.isBlocked(appliedIndex.getAsLong(), nowNanos)
                && !slowness.rests(nowNanos);
    }

    private boolean hasNoSpace() {
        return standing.disk().space().level() == SpaceLevel.EXHAUSTED;
    }

    /** Adds the applied index and the fitness of this node to an answer of the core. */
    public HeartbeatResponse report(HeartbeatResponse plain, long nowNanos) {
        return new HeartbeatResponse(
                plain.from(),
                plain.to(),
                plain.term(),
                plain.round(),
                plain.lastLogIndex(),
                appliedIndex.getAsLong(),
                delayNanos(nowNanos));
    }

    private long delayNanos(long nowNanos) {
        if (hasNoSpace()) {
            return HeartbeatResponse.NO_SPACE;
        }
        return isFit(nowNanos) ? slowness.reportNanos(nowNanos) : Long.MAX_VALUE;
    }

    /** Reports a change of the fitness without a request, because a busy or idle leader sends no heartbeats. */
    private void reportChange(RaftStatus status, Turn turn) {
        long term = isFit(turn.nowNanos()) ? 0 : status.term();
        // A durable entry shows that the term is durable.
        if ((term != unfitTerm || hasNoSpace() != reportedNoSpace)
                && !status.leads()
                && !status.leader().isNone()
                && raft.termAt(status.persistedIndex()) == status.term()) {
            unfitTerm = term;
            reportedNoSpace = hasNoSpace();
            turn.send(new HeartbeatResponse(status.self(), status.leader(), status.term(), 0, status.lastIndex()));
        }
    }

    /** Returns a read if this leader looks for a successor. Its heartbeats bring current reports. */
    private @Nullable Event check(RaftStatus status, long nowNanos) {
        Event probe = blocked.check(status, appliedIndex.getAsLong(), overloaded.test(nowNanos), nowNanos);
        if (!status.leads() || raft.hasAmpleSpace()) {
            requiredIndex = -1;
            nextAttemptNanos = Long.MIN_VALUE;
        } else if (nowNanos >= nextAttemptNanos) {
            requiredIndex = status.commitIndex();
            nextAttemptNanos = nowNanos + timeoutNanos;
            return Turn.PROBE;
        }
        return probe;
    }

    /** Returns a transfer if this message shows a successor that this leader looks for. */
    private @Nullable Event received(Message message, RaftStatus status, long nowNanos) {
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
            return new Event.Transfer(Turn.NO_REQUEST, message.from(), timeoutNanos);
        }
        return blocked.received(response, status, nowNanos);
    }

    /** Returns a transfer if the target is fit, and otherwise a read that updates the reports for the next request. */
    public Event transferIfFit(NodeId target, long nowNanos) {
        RaftStatus status = raft.status();
        long term = status.term();
        boolean changes = status.membership().index() > status.commitIndex()
                || status.currentMembership().isJoint();
        // A transfer that fails stops the group for a timeout, so its repetitions need pauses.
        if (changes
                || !raft.isFitToLead(target, nowNanos)
                || (term == requestedTerm && nowNanos - requestedAtNanos < 4 * timeoutNanos)) {
            return Turn.PROBE;
        }
        requestedTerm = term;
        requestedAtNanos = nowNanos;
        return new Event.Transfer(Turn.NO_REQUEST, target, timeoutNanos);
    }
}
