package io.jangada.core.role;

import io.jangada.core.read.HeartbeatRounds;

/**
 * The time in which a leader may answer reads without a heartbeat round, because no other leader is possible (thesis
 * §6.4.1).
 */
final class LeaderLease {
    private final Context context;
    private final HeartbeatRounds rounds;

    LeaderLease(Context context, HeartbeatRounds rounds) {
        this.context = context;
        this.rounds = rounds;
    }

    /**
     * Returns the end of the lease, or the current time if there is none.
     *
     * <p>The lease starts when the confirmed messages were sent, and is shorter than the followers' by the maximum
     * drift of their clocks. It ends after a heartbeat interval at the latest, because a leadership transfer must wait
     * for it.
     *
     * @param canLease whether this leader can use a lease now
     */
    long untilNanos(boolean canLease) {
        if (!context.config.options().leaseReads() || !canLease) {
            return context.now();
        }
        long length = context.config.timing().electionTimeoutMinNanos()
                / 100
                * (100 - context.config.options().clockDriftPercent());
        long left = length - rounds.unconfirmedForNanos(context.now());
        return context.now() + Math.min(left, context.config.timing().heartbeatIntervalNanos());
    }
}
