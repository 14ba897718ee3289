package io.jangada.node.leadership;

import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.observe.RecentDelays;

/** The duty that measures how late the timers of a single node run. A host measures that for all its groups. */
public final class Lateness implements Duty {

    private final RecentDelays delays;
    private long probeNanos = Long.MIN_VALUE;

    public Lateness(RecentDelays delays) {
        this.delays = delays;
    }

    @Override
    public long run(Turn turn) {
        long intervalNanos = turn.timing().heartbeatIntervalNanos();
        long nowNanos = turn.nowNanos();
        // The margins let a leader measure in the turns of its heartbeats.
        if (nowNanos + intervalNanos / 2 >= probeNanos) {
            delays.add(probeNanos == Long.MIN_VALUE ? 0 : Math.max(0, nowNanos - probeNanos), nowNanos);
            probeNanos = nowNanos + intervalNanos + intervalNanos / 8;
        }
        return probeNanos;
    }
}
