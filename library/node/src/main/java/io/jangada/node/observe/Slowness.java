package io.jangada.node.observe;

import java.util.OptionalLong;

/**
 * How slow a node is: how late its timers run, and how long its syncs take. All members measure the same, so a leader
 * can compare itself with them. Thread-safe.
 */
public final class Slowness {
    /** A shorter delay is not worth a leadership transfer. */
    private static final long SLOW_NANOS = 25_000_000;

    /** A healthy voter is this many times as fast in its worst second as a limping leader in its best. */
    private static final int FACTOR = 8;

    private final RecentDelays timers;
    private final RecentDelays syncs;
    private volatile OptionalLong restsUntilNanos = OptionalLong.empty();

    public Slowness(RecentDelays timers, RecentDelays syncs) {
        this.timers = timers;
        this.syncs = syncs;
    }

    private long lastingNanos(long nowNanos) {
        return Math.max(timers.lowestNanos(nowNanos), syncs.lowestNanos(nowNanos));
    }

    public boolean isSlow(long nowNanos) {
        return lastingNanos(nowNanos) >= SLOW_NANOS;
    }

    /** Returns whether this node is much slower than the sender of this {@link #reportNanos report}. */
    public boolean isSlowerThan(long reportNanos, long nowNanos) {
        return isSlow(nowNanos) && reportNanos >= 0 && reportNanos < lastingNanos(nowNanos) / FACTOR;
    }

    /** Keeps the leadership from returning before this time, and later while this node is slow. */
    public void restUntil(long nanos) {
        restsUntilNanos = OptionalLong.of(nanos);
    }

    public boolean rests(long nowNanos) {
        OptionalLong until = restsUntilNanos;
        return until.isPresent() && (nowNanos - until.getAsLong() < 0 || isSlow(nowNanos));
    }

    /** Returns the value for {@link io.jangada.core.message.HeartbeatResponse#delayNanos}. */
    public long reportNanos(long nowNanos) {
        return timers.lowestNanos(nowNanos) < 0
                ? -1
                : Math.max(timers.highestNanos(nowNanos), syncs.highestNanos(nowNanos));
    }

    /** Returns the cause and the remedy. A paused process also measures long syncs, so late timers come first. */
    public String describe(long nowNanos) {
        long late = timers.lowestNanos(nowNanos);
        return late >= SLOW_NANOS
                ? "its timers have run " + late / 1_000_000
                        + " ms late for seconds. Check its CPU limit and its garbage collector"
                : "its syncs have taken " + syncs.lowestNanos(nowNanos) / 1_000_000 + " ms for seconds. Check its disk";
    }
}
