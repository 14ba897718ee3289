package io.jangada.node.loop;

import io.jangada.api.Timers;
import io.jangada.api.spi.Clock;
import io.jangada.core.step.Event;
import io.jangada.node.apply.Applier;
import java.util.concurrent.TimeUnit;

/**
 * Makes a leader append its time when a timer of the state machine is due. A part of the {@link NodeLoop}; only its
 * thread uses this.
 */
final class TimeEntries {
    /** The least distance of two entries. It limits the load from dense timers, and from one that is never removed. */
    private static final long PAUSE_NANOS = 10_000_000;

    /** The longest wait before the clock is read again, because it can be set forward. */
    private static final long MAX_WAIT_MILLIS = 10_000;

    private final NodeLoop<?> loop;
    private final Applier<?> applier;
    private final Clock clock;

    /** The term, the end of the log and the time after the latest attempt. */
    private long term;

    private long index;
    private long attemptNanos;

    TimeEntries(NodeLoop<?> loop, Applier<?> applier, Clock clock) {
        this.loop = loop;
        this.applier = applier;
        this.clock = clock;
    }

    /** Appends the time if a timer is due. Returns the time of the next call. */
    long run(long nowNanos) {
        long dueMillis = applier.nextTimerMillis();
        if (dueMillis == Timers.NEVER || !loop.raftStatus().leads()) {
            return Long.MAX_VALUE;
        }
        long nowMillis = clock.epochMillis();
        if (dueMillis > nowMillis) {
            return nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.min(dueMillis - nowMillis, MAX_WAIT_MILLIS));
        }
        boolean waits = term == loop.raftStatus().term()
                && (applier.appliedIndex() < index || nowNanos - attemptNanos < PAUSE_NANOS);
        if (!waits) {
            loop.step(new Event.AppendTime(nowMillis));
            term = loop.raftStatus().term();
            index = loop.raftStatus().lastIndex();
            attemptNanos = nowNanos;
        }
        return nowNanos + PAUSE_NANOS;
    }
}
