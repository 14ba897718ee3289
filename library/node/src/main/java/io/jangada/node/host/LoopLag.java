package io.jangada.node.host;

import io.jangada.node.observe.RecentDelays;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a turn of a group waits for a thread of its host. Thread-safe.
 *
 * <p>If thousands of groups elect at once, the turns of one election can take longer than its timeout. Each timeout
 * then starts another election, and the overload never ends. So the timers of the groups wait for the lag too.
 */
final class LoopLag {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** With a longer queue, the loops count as blocked, so that other hosts take the leaderships. */
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(15);
    /** A candidate and its voter each need two turns: one for a message, and one after a write. */
    private static final int TURNS_OF_AN_ELECTION = 4;

    /** The delays of the whole process. */
    private final RecentDelays pauses = new RecentDelays();

    private volatile long probeDueNanos;
    private volatile long lagNanos;
    private volatile boolean turned;
    private long turnedAtNanos;

    LoopLag(long nowNanos) {
        probeDueNanos = nowNanos;
        turnedAtNanos = nowNanos;
    }

    RecentDelays pauses() {
        return pauses;
    }

    /** Runs on a thread of the loops. Returns the time of the next call. */
    long probe(long nowNanos) {
        turnEnded();
        if (nowNanos - probeDueNanos >= 0) {
            lagNanos = nowNanos - probeDueNanos;
            probeDueNanos = nowNanos + PROBE_INTERVAL_NANOS;
        }
        return probeDueNanos;
    }

    void turnEnded() {
        if (!turned) {
            turned = true;
        }
    }

    /** Returns the wait of the latest probe, or that of the next one if it is already longer. */
    long nanos(long nowNanos) {
        return Math.max(lagNanos, nowNanos - probeDueNanos);
    }

    /**
     * Returns the time by which the timers of a group wait longer.
     *
     * @param peerLagNanos the lag of the other hosts that the group waits for
     */
    long tickDelayNanos(long peerLagNanos, long nowNanos) {
        return TURNS_OF_AN_ELECTION * Math.min(MAX_LAG_NANOS, Math.max(peerLagNanos, nanos(nowNanos)));
    }

    /** Returns whether the latest probe has waited longer than a host that takes leaderships may. */
    boolean isTooSlowToLead() {
        return lagNanos >= BLOCKED_NANOS;
    }

    /** Returns whether the threads of the loops make progress and their queue is bounded. Call it periodically. */
    synchronized boolean loopsRun(long nowNanos) {
        if (turned) {
            turned = false;
            turnedAtNanos = nowNanos;
        }
        return nowNanos - turnedAtNanos < BLOCKED_NANOS && nowNanos - probeDueNanos < MAX_LAG_NANOS;
    }
}
