package io.jangada.testkit.cluster;

import io.jangada.api.spi.Clock;
import java.util.function.LongSupplier;

/**
 * A clock that stops while the whole process is stopped, for example by a garbage collection or a busy machine. So such
 * a pause causes no election. Another thread must call {@link #tick} regularly.
 */
final class SteadyClock implements Clock {
    /** The longest time between two ticks that counts. */
    static final long MAX_TICK_NANOS = 50_000_000;

    private final LongSupplier source;
    private long lastTickNanos;
    private long skippedNanos;

    SteadyClock(LongSupplier source) {
        this.source = source;
        this.lastTickNanos = source.getAsLong();
    }

    @Override
    public synchronized long nanoTime() {
        return countedUntil(source.getAsLong()) - skippedNanos;
    }

    private long countedUntil(long nowNanos) {
        return lastTickNanos + Math.min(nowNanos - lastTickNanos, MAX_TICK_NANOS);
    }

    synchronized void tick() {
        long nowNanos = source.getAsLong();
        skippedNanos += nowNanos - countedUntil(nowNanos);
        lastTickNanos = nowNanos;
    }
}
