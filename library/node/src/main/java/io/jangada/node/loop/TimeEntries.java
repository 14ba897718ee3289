package io.jangada.node.loop;

import io.jangada.api.Timers;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.step.Event;
import io.jangada.node.apply.Applier;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when a leader appends its time for the timers of the state machine. Not thread-safe. */
final class TimeEntries {
    /** The least distance of two entries. It limits the load from dense timers, and from one that is never removed. */
    private static final long PAUSE_NANOS = 10_000_000;

    /** The longest wait before the clock is read again, because it can be set forward. */
    private static final long MAX_WAIT_MILLIS = 10_000;

    private final Applier<?> applier;
    private final Clock clock;

    /** The term, the end of the log and the time after the latest attempt. */
    private long term;

    private long index;
    private long attemptNanos;
    private long deadlineNanos = Long.MAX_VALUE;

    TimeEntries(Applier<?> applier, Clock clock) {
        this.applier = applier;
        this.clock = clock;
    }

    /** Returns the event that appends the time if a timer is due, and otherwise null. */
    @Nullable
    Event dueEntry(RaftStatus status, long nowNanos) {
        long dueMillis = applier.nextTimerMillis();
        if (dueMillis == Timers.NEVER || !status.leads()) {
            deadlineNanos = Long.MAX_VALUE;
            return null;
        }
        long nowMillis = clock.epochMillis();
        if (dueMillis > nowMillis) {
            deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.min(dueMillis - nowMillis, MAX_WAIT_MILLIS));
            return null;
        }
        deadlineNanos = nowNanos + PAUSE_NANOS;
        boolean waits =
                term == status.term() && (applier.appliedIndex() < index || nowNanos - attemptNanos < PAUSE_NANOS);
        return waits ? null : new Event.AppendTime(nowMillis);
    }

    /** Records the status after the step with that event. */
    void attempted(RaftStatus status, long nowNanos) {
        term = status.term();
        index = status.lastIndex();
        attemptNanos = nowNanos;
    }

    /** Returns the time of the next call of {@link #dueEntry}. */
    long deadlineNanos() {
        return deadlineNanos;
    }
}
