package io.jangada.node.compare;

/** Spaces the automatic comparisons of a node, or of all groups of a host. Thread-safe. */
public final class ComparisonBudget {
    /** Checks of loaded states delay the readiness, so they can take one thread. Routine checks take a hundredth. */
    private static final int[] PAUSE_FACTORS = {1, 100};

    /** Covers the entry and the messages. */
    private static final long LEAST_COST_NANOS = 1_000_000;

    private final long[] freeAtNanos = {Long.MIN_VALUE, Long.MIN_VALUE};

    /** Returns the time at which a comparison may start. The hosts of the other members start as many as this one. */
    synchronized long reserve(boolean routine, long costNanos, int members, long nowNanos) {
        int kind = routine ? 1 : 0;
        long startNanos = Math.max(nowNanos, freeAtNanos[kind]);
        freeAtNanos[kind] = startNanos + Math.max(LEAST_COST_NANOS, costNanos) * members * PAUSE_FACTORS[kind];
        return startNanos;
    }
}
