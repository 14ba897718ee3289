package io.jangada.testkit.virtual;

import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import io.jangada.session.SessionClock;
import io.jangada.testkit.sim.Scheduler;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/** A process in virtual time. Its clocks can drift, its wall clock can be set, and it can be paused and killed. */
public final class VirtualProcess implements SessionClock, Clock {
    /** The least time between two turns of a worker that gets no new work. It lets the time advance. */
    private static final long TURN_NANOS = 100_000;

    private final Scheduler time;
    private final double rate;
    private final boolean wallClockDrifts;
    private long wallOffsetMillis = 1_800_000_000_000L;
    private long pausedUntil = -1;
    private boolean alive = true;

    /** Creates a process with exact clocks. */
    public VirtualProcess(Scheduler time) {
        this(time, 1, false);
    }

    /** Creates a process whose clock runs at this multiple of the virtual time. */
    public VirtualProcess(Scheduler time, double rate, boolean wallClockDrifts) {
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

    public void shiftWallClock(long millis) {
        wallOffsetMillis += millis;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        time.after(delayNanos == 0 ? 0 : (long) (delayNanos / rate) + 2, () -> run(task));
    }

    /** Runs a task now, after the current pause, or never if the process is dead. */
    public void run(Runnable task) {
        if (alive && time.now() < pausedUntil) {
            time.at(pausedUntil, () -> run(task));
        } else if (alive) {
            task.run();
        }
    }

    /**
     * Gives a worker a turn at its deadlines, and with a lag after new work arrives.
     *
     * @param turn {@link Worker#runOnce}, or a wrapper of it
     */
    public void drive(Worker worker, LongSupplier lagNanos, LongUnaryOperator turn) {
        Turns turns = new Turns(turn);
        worker.onWork(() -> turns.plan(nanoTime() + lagNanos.getAsLong()));
        turns.plan(nanoTime());
    }

    public void pause(long nanos) {
        if (!isPaused()) {
            pausedUntil = time.now() + nanos;
        }
    }

    public boolean isPaused() {
        return time.now() <= pausedUntil;
    }

    public void kill() {
        alive = false;
    }

    public boolean isAlive() {
        return alive;
    }

    private final class Turns {
        private final LongUnaryOperator turn;
        private long plannedNanos = Long.MAX_VALUE;

        Turns(LongUnaryOperator turn) {
            this.turn = turn;
        }

        void plan(long atNanos) {
            if (atNanos < plannedNanos) {
                plannedNanos = atNanos;
                after(atNanos - nanoTime(), () -> {
                    if (plannedNanos == atNanos) {
                        plannedNanos = Long.MAX_VALUE;
                        plan(Math.max(nanoTime() + TURN_NANOS, turn.applyAsLong(nanoTime())));
                    }
                });
            }
        }
    }
}
