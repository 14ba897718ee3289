package io.jangada.node.leadership;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;

/** The duty of a leader to append the entry after which sessions keep the order of their commands (decisions.md). */
public final class SessionUpgrade implements Duty {
    private static final long LEAST_PAUSE_NANOS = 1_000_000;

    private final Applier<?> applier;

    private long term;
    private long sinceNanos;
    private long dueNanos;

    /** The log can have the entry up to this index, so the next attempt waits until that index is applied. */
    private long awaitedIndex;

    public SessionUpgrade(Applier<?> applier) {
        this.applier = applier;
    }

    @Override
    public long run(Turn turn) {
        // The applier records an upgrade before it advances this index.
        long appliedIndex = applier.appliedIndex();
        RaftStatus status = turn.status();
        if (!status.leads() || !applier.sessions().needsUpgrade()) {
            term = 0;
            return NEVER;
        }
        long nowNanos = turn.nowNanos();
        if (term != status.term()) {
            term = status.term();
            sinceNanos = nowNanos;
            dueNanos = nowNanos;
            awaitedIndex = status.lastIndex();
        }
        if (nowNanos >= dueNanos) {
            long pauseNanos = LEAST_PAUSE_NANOS + (nowNanos - sinceNanos) / 4;
            dueNanos = nowNanos + Math.min(pauseNanos, turn.timing().heartbeatIntervalNanos());
            if (appliedIndex >= awaitedIndex) {
                turn.step(new Event.AppendUpgrade());
                awaitedIndex = turn.status().lastIndex();
            }
        }
        return dueNanos;
    }
}
