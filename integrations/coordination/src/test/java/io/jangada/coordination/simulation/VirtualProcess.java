package io.jangada.coordination.simulation;

import io.jangada.api.spi.Clock;
import io.jangada.session.SessionClock;
import io.jangada.testkit.sim.Scheduler;

/** A process in virtual time. Its clocks drift, its wall clock can be set, and it can be paused and killed. */
final class VirtualProcess implements SessionClock, Clock {
    private final Scheduler time;
    private final double rate;
    private final boolean wallClockDrifts;
    long wallOffsetMillis = 1_800_000_000_000L;
    long pausedUntil = -1;
    boolean alive = true;

    VirtualProcess(Scheduler time, double rate, boolean wallClockDrifts) {
        this.time = time;
        this.rate = rate;
        this.wallClockDrifts = wallClockDrifts;
    }

    @Override
    public long nanoTime() {
        return (long) (time.now() * rate);
    }

    @Override
    public long epochMillis() {
        return wallOffsetMillis + (wallClockDrifts ? nanoTime() : time.now()) / 1_000_000;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        time.after(delayNanos == 0 ? 0 : (long) (delayNanos / rate) + 2, () -> run(task));
    }

    /** Runs a task now, after the current pause, or never if the process is dead. */
    void run(Runnable task) {
        if (alive && time.now() < pausedUntil) {
            time.at(pausedUntil, () -> run(task));
        } else if (alive) {
            task.run();
        }
    }

    boolean isPaused() {
        return time.now() <= pausedUntil;
    }

    void pause(long nanos) {
        if (!isPaused()) {
            pausedUntil = time.now() + nanos;
        }
    }
}
