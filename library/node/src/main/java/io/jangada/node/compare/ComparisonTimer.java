package io.jangada.node.compare;

import io.jangada.node.duty.Turn;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The time of one kind of automatic comparison: after a delay, and then within the budget. Not thread-safe. */
final class ComparisonTimer {
    private static final int ROUTINE_TIMEOUTS = 60;
    private static final int FIRST_RETRY_TIMEOUTS = 8;

    private final boolean routine;
    private final ComparisonBudget budget;
    private final LongSupplier costNanos;
    private long dueNanos = Long.MAX_VALUE;
    private boolean reserved;
    private int retryTimeouts;

    ComparisonTimer(boolean routine, ComparisonBudget budget, LongSupplier costNanos) {
        this.routine = routine;
        this.budget = budget;
        this.costNanos = costNanos;
    }

    long dueNanos() {
        return dueNanos;
    }

    /** Returns whether the comparison starts now. If it stays needed, the timer starts again with a longer delay. */
    boolean fires(boolean needed, @Nullable AppliedMark own, Turn turn) {
        long nowNanos = turn.nowNanos();
        if (!needed) {
            // A reservation stays until its time, or changes of the leader would use up the budget.
            reserved &= nowNanos < dueNanos;
            dueNanos = reserved ? dueNanos : Long.MAX_VALUE;
            return false;
        }
        boolean defers = nowNanos >= dueNanos && !routine && budget.isBusy(own, nowNanos);
        if (defers || (!reserved && nowNanos >= dueNanos)) {
            reserved = true;
            dueNanos = budget.reserve(
                    routine, costNanos.getAsLong(), StatePeers.peers(turn).size() + 1, nowNanos);
        }
        boolean fires = nowNanos >= dueNanos && !defers;
        if (fires || dueNanos == Long.MAX_VALUE) {
            reserved = false;
            retryTimeouts = fires ? Math.min(2 * retryTimeouts + FIRST_RETRY_TIMEOUTS, ROUTINE_TIMEOUTS) : 0;
            dueNanos = nowNanos + turn.electionNanos() * (routine ? ROUTINE_TIMEOUTS : retryTimeouts);
        }
        return fires;
    }
}
