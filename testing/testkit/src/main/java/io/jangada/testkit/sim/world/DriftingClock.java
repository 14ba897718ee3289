package io.jangada.testkit.sim.world;

import io.jangada.api.spi.Clock;
import io.jangada.testkit.sim.Scheduler;

/** The clock of one node. It has a random start value and runs slightly too fast or too slow. */
public final class DriftingClock implements Clock {
    private static final long MILLION = 1_000_000;

    private final Scheduler scheduler;
    private final long driftPpm;
    private final long offsetNanos;
    private long jumpedMillis;

    public DriftingClock(Scheduler scheduler, long driftPpm, long offsetNanos) {
        this.scheduler = scheduler;
        this.driftPpm = driftPpm;
        this.offsetNanos = offsetNanos;
    }

    @Override
    public long nanoTime() {
        long now = scheduler.now();
        return offsetNanos + now + now / MILLION * driftPpm;
    }

    /** Returns the time since the start of the run plus all jumps, so every run starts in 1970. */
    @Override
    public long epochMillis() {
        return (nanoTime() - offsetNanos) / MILLION + jumpedMillis;
    }

    /** Sets the wall clock forward, or back to 1970 at most. {@link #nanoTime} stays as it is. */
    public void jump(long millis) {
        jumpedMillis += Math.max(millis, -epochMillis());
    }

    /** Returns this clock for a process that can be paused after it has read the time. */
    public Clock pausable(Pause pause) {
        return new Clock() {
            @Override
            public long nanoTime() {
                long nowNanos = DriftingClock.this.nanoTime();
                pause.afterCall();
                return nowNanos;
            }

            @Override
            public long epochMillis() {
                return DriftingClock.this.epochMillis();
            }
        };
    }

    /** Returns a virtual time at which this clock has reached {@code localNanos}. */
    public long whenIs(long localNanos) {
        long elapsed = localNanos - offsetNanos;
        return elapsed - elapsed / (MILLION + driftPpm) * driftPpm + Math.abs(driftPpm);
    }
}
