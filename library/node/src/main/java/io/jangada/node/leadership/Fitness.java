package io.jangada.node.leadership;

import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.SpaceLevel;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.life.Standing;
import io.jangada.node.observe.Slowness;
import java.util.function.LongPredicate;

/**
 * Judges whether this node is fit to lead, and reports that to its leader. {@link AutomaticTransfers} acts on it. Only
 * for the thread of the loop.
 */
public final class Fitness implements Duty {
    private final Raft raft;
    private final Standing standing;
    private final Slowness slowness;
    private final Applier<?> applier;
    private final LongPredicate overloaded;
    private long timeoutNanos;

    /** The applied index, the commit index and the time when the state machine last advanced or had no work. */
    private long appliedIndex;

    private long dueIndex;
    private long progressNanos;

    /** The term in which this node has last reported that it is unfit; 0 if it has reported its recovery since. */
    private long unfitTerm;

    private boolean reportedNoSpace;

    /** @param overloaded tests whether this node has recently rejected a command because of overload */
    public Fitness(Raft raft, Standing standing, Slowness slowness, Applier<?> applier, LongPredicate overloaded) {
        this.raft = raft;
        this.standing = standing;
        this.slowness = slowness;
        this.applier = applier;
        this.overloaded = overloaded;
    }

    @Override
    public long run(Turn turn) {
        timeoutNanos = turn.electionNanos();
        RaftStatus status = turn.status();
        observe(status, turn.nowNanos());
        if (!status.leads()) {
            reportChange(status, turn);
        }
        return WITH_TICKS;
    }

    /** Returns the time since which the state machine has had work without progress, or {@link Long#MAX_VALUE}. */
    public long observe(RaftStatus status, long nowNanos) {
        long applied = applier.appliedIndex();
        if (applied != appliedIndex || applied >= dueIndex) {
            appliedIndex = applied;
            dueIndex = status.commitIndex();
            progressNanos = nowNanos;
        }
        return applied < dueIndex ? progressNanos : Long.MAX_VALUE;
    }

    /** Returns whether the state machine has had work, but no progress, for this many longest election timeouts. */
    boolean isBlocked(int timeouts, long nowNanos) {
        return nowNanos - progressNanos >= timeouts * timeoutNanos
                && appliedIndex < dueIndex
                && appliedIndex == applier.appliedIndex();
    }

    long appliedIndex() {
        return appliedIndex;
    }

    long dueIndex() {
        return dueIndex;
    }

    boolean awaitsUnreadableEntry() {
        return applier.unreadable() != null;
    }

    boolean rejectsCommands(long nowNanos) {
        return overloaded.test(nowNanos);
    }

    public Slowness slowness() {
        return slowness;
    }

    private boolean isFit(long nowNanos) {
        return !standing.isOutvoted()
                && raft.hasAmpleSpace()
                && !raft.diskStall(nowNanos).isThere()
                && !isBlocked(1, nowNanos)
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
                applier.appliedIndex(),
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
                && !status.leader().isNone()
                && raft.termAt(status.persistedIndex()) == status.term()) {
            unfitTerm = term;
            reportedNoSpace = hasNoSpace();
            turn.send(new HeartbeatResponse(status.self(), status.leader(), status.term(), 0, status.lastIndex()));
        }
    }
}
