package io.jangada.kv.lease;

import java.util.function.LongSupplier;

/**
 * A clock that runs only while it gets ticks: it stops one second after the last one. So leases do not expire in a time
 * in which their owners could not renew them.
 */
final class LeaseClock {
    private static final long MAX_STEP_NANOS = 1_000_000_000L;

    private final LongSupplier source;
    private long readingAtTick;
    private long nanosAtTick;

    LeaseClock(LongSupplier source) {
        this.source = source;
        this.readingAtTick = source.getAsLong();
    }

    long nanos() {
        return nanosAtTick + Math.min(source.getAsLong() - readingAtTick, MAX_STEP_NANOS);
    }

    /** Lets the clock run for another second. Returns whether it had stopped. */
    boolean tick() {
        long reading = source.getAsLong();
        long step = reading - readingAtTick;
        nanosAtTick += Math.min(step, MAX_STEP_NANOS);
        readingAtTick = reading;
        return step > MAX_STEP_NANOS;
    }
}
