package io.jangada.node.observe;

import java.util.Arrays;

/** The mean delays of one kind in each of the last three seconds. Thread-safe. */
public final class RecentDelays {
    private static final long WINDOW_NANOS = 1_000_000_000;
    private static final long MAX_AGE_NANOS = 5 * WINDOW_NANOS;

    private final long[] means = {-1, -1, -1};
    private long startNanos;
    private long sumNanos;
    private int count;
    private volatile long latestNanos;
    private volatile long lowest = -1;
    private volatile long highest = -1;

    /** Records a delay that has ended now. */
    public synchronized void add(long delayNanos, long nowNanos) {
        if (nowNanos - delayNanos - latestNanos > MAX_AGE_NANOS) {
            Arrays.fill(means, -1);
            count = 0;
        }
        if (count++ == 0) {
            startNanos = nowNanos - delayNanos;
            sumNanos = 0;
        }
        sumNanos += delayNanos;
        if (nowNanos - startNanos >= WINDOW_NANOS) {
            System.arraycopy(means, 0, means, 1, 2);
            means[0] = sumNanos / count;
            count = 0;
        }
        lowest = Math.min(means[0], Math.min(means[1], means[2]));
        highest = Math.max(means[0], Math.max(means[1], means[2]));
        latestNanos = nowNanos;
    }

    /** Returns the mean of the best second, or -1 without measurements of three recent seconds. */
    long lowestNanos(long nowNanos) {
        return nowNanos - latestNanos > MAX_AGE_NANOS ? -1 : lowest;
    }

    /** Returns the mean of the worst second, or -1 without recent measurements. */
    long highestNanos(long nowNanos) {
        return nowNanos - latestNanos > MAX_AGE_NANOS ? -1 : highest;
    }
}
