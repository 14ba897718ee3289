package io.jangada.node.restore;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.membership.Epochs;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.time.GroupTime;

/** The duty of a leader whose log awaits an epoch: chooses its start, and appends it. */
public final class EpochStart implements Duty {
    private static final long LEAST_PAUSE_NANOS = 1_000_000;

    private final Applier<?> applier;
    private final GroupTime time;
    private long term;
    private long ledSinceNanos;

    public EpochStart(Applier<?> applier, GroupTime time) {
        this.applier = applier;
        this.time = time;
    }

    @Override
    public long run(Turn turn) {
        RaftStatus status = turn.status();
        if (!status.leads() || !turn.raft().awaitsEpoch() || applier.isWitness()) {
            return NEVER;
        }
        long nowNanos = turn.nowNanos();
        if (term != status.term()) {
            term = status.term();
            ledSinceNanos = nowNanos;
        }
        // The applier stops before a start that is in the log already.
        if (applier.appliedIndex() >= status.lastIndex()) {
            long millis = time.epochMillis(nowNanos);
            // An odd number of clocks has one median, so a doubt ends when all voters have answered.
            boolean inDoubt =
                    time.uncertaintyMillis() > 0 && turn.members().voters().size() % 2 == 1;
            long start = millis < 0 || inDoubt ? 0 : Epochs.start(status.lastIndex(), term, millis);
            turn.step(start == 0 ? null : new Event.AppendEpoch(start, applier.numberOfEpoch(start)));
        }
        long pauseNanos = LEAST_PAUSE_NANOS + (nowNanos - ledSinceNanos) / 4;
        return nowNanos + Math.min(pauseNanos, turn.timing().heartbeatIntervalNanos());
    }
}
