package io.jangada.node.time;

import io.jangada.api.Timers;
import io.jangada.core.event.Event;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import java.util.concurrent.TimeUnit;

/** The duty of a leader to append the {@link GroupTime} when a timer of the state machine is due. */
public final class TimeEntries implements Duty {
    /** The least distance of two entries. It limits the load from dense timers, and from one that is never removed. */
    private static final long PAUSE_NANOS = 10_000_000;

    /** The longest wait before the clock is read again, because it can be set forward. */
    private static final long MAX_WAIT_MILLIS = 10_000;

    private final Applier<?> applier;
    private final GroupTime time;

    /** The term, the end of the log and the time after the latest attempt. */
    private long term;

    private long index;
    private long attemptNanos;

    public TimeEntries(Applier<?> applier, GroupTime time) {
        this.applier = applier;
        this.time = time;
    }

    @Override
    public long run(Turn turn) {
        long dueMillis = applier.nextTimerMillis();
        if (dueMillis == Timers.NEVER || !turn.status().leads()) {
            return NEVER;
        }
        long nowNanos = turn.nowNanos();
        long nowMillis = time.epochMillisFor(dueMillis, nowNanos);
        if (nowMillis == GroupTime.UNKNOWN) {
            return NEVER;
        } else if (dueMillis > nowMillis) {
            return nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.min(dueMillis - nowMillis, MAX_WAIT_MILLIS));
        }
        boolean waits = term == turn.status().term()
                && (applier.appliedIndex() < index || nowNanos - attemptNanos < PAUSE_NANOS);
        if (!waits) {
            turn.step(new Event.AppendTime(nowMillis));
            term = turn.status().term();
            index = turn.status().lastIndex();
            attemptNanos = nowNanos;
        }
        return nowNanos + PAUSE_NANOS;
    }
}
