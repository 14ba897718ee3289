package io.jangada.session;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The clock and the timers of sessions. A simulation can provide its own. All methods are thread-safe. */
public interface SessionClock {

    /**
     * Returns the milliseconds since 1970. The group uses them to expire sessions. A node lowers a value that is ahead
     * of the clocks of its group.
     */
    long epochMillis();

    /** Returns the nanoseconds since an arbitrary but fixed time. The value never decreases. */
    long nanoTime();

    /**
     * Runs a task once after a delay. The task is short, but it can complete futures, whose dependent actions then run
     * in the same thread.
     *
     * @param delayNanos the delay in nanoseconds, at least 0
     */
    void after(long delayNanos, Runnable task);

    /**
     * Returns the clock of this machine. All sessions of the process share one thread for timers, which ends when it
     * has been idle for ten seconds.
     */
    static SessionClock system() {
        return SharedTimer.CLOCK;
    }

    /**
     * Returns the clock of this machine, with timers on this executor. Shut it down only after all sessions have ended.
     */
    static SessionClock on(ScheduledExecutorService executor) {
        return new SessionClock() {
            @Override
            public long epochMillis() {
                return System.currentTimeMillis();
            }

            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            }
        };
    }
}
