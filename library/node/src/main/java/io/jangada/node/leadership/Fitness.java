package io.jangada.node.leadership;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.protocol.Raft;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Turn;
import io.jangada.node.life.Standing;
import io.jangada.node.observe.Slowness;
import java.util.function.LongPredicate;

/**
 * The fitness of this node to lead. The loop adds it to the answers to heartbeats, and {@link AutomaticTransfers} acts
 * on it. Only for the thread of the loop.
 */
public final class Fitness {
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

    /** @param overloaded tests whether this node has recently rejected a command because of overload */
    public Fitness(Raft raft, Standing standing, Slowness slowness, Applier<?> applier, LongPredicate overloaded) {
        this.raft = raft;
        this.standing = standing;
        this.slowness = slowness;
        this.applier = applier;
        this.overloaded = overloaded;
    }

    /** Takes the current timeout and the progress of the state machine. */
    void update(Turn turn) {
        timeoutNanos = turn.electionNanos();
        observe(turn.status(), turn.nowNanos());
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

    boolean isFit(long nowNanos) {
        return !standing.isOutvoted()
                && raft.hasAmpleSpace()
                && !raft.diskStall(nowNanos).isThere()
                && !isBlocked(1, nowNanos)
                && !slowness.rests(nowNanos);
    }

    boolean hasNoSpace() {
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
}
