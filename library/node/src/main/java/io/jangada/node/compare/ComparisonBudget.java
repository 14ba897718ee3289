package io.jangada.node.compare;

import io.jangada.core.message.StateNotice.Kind;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Spaces the automatic comparisons of a node, or of all groups of a host. Thread-safe. */
public final class ComparisonBudget {
    /** Checks of loaded states delay the readiness, so they have no pauses. Routine checks take 1 % of a thread. */
    private static final int[] PAUSE_FACTORS = {1, 100};

    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Covers the entry and the messages. */
    private static final long LEAST_COST_NANOS = 1_000_000;

    private final long[] freeAtNanos = {Long.MIN_VALUE, Long.MIN_VALUE};
    private @Nullable AppliedMark latest;
    private long awaitedUntilNanos;
    private long warnAtNanos = Long.MIN_VALUE;

    /** Records the start of a digest. The deadline keeps a digest that hangs from delaying other groups further. */
    synchronized void started(@Nullable AppliedMark mark, long deadlineNanos) {
        latest = mark;
        awaitedUntilNanos = deadlineNanos;
    }

    /** Returns whether another group computes its digest. Each further one would hold a state in memory. */
    synchronized boolean isBusy(@Nullable AppliedMark own, long nowNanos) {
        return latest != null && latest != own && latest.progress() == Kind.COMPUTING && nowNanos < awaitedUntilNanos;
    }

    /** Returns whether a group may warn of a missing comparison, which an upgrade causes in thousands at once. */
    public synchronized boolean mayWarn(long nowNanos) {
        boolean due = nowNanos >= warnAtNanos;
        warnAtNanos = due ? nowNanos + WARNING_NANOS : warnAtNanos;
        return due;
    }

    /** Returns the time at which a comparison may start. The hosts of the other members start as many as this one. */
    synchronized long reserve(boolean routine, long costNanos, int members, long nowNanos) {
        int kind = routine ? 1 : 0;
        long startNanos = Math.max(nowNanos, freeAtNanos[kind]);
        freeAtNanos[kind] = startNanos + Math.max(LEAST_COST_NANOS, costNanos) * members * PAUSE_FACTORS[kind];
        return startNanos;
    }
}
