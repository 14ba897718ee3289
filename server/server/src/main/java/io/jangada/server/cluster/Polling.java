package io.jangada.server.cluster;

import io.jangada.api.spi.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for a condition that has no notification. */
public record Polling(Clock clock, ScheduledExecutorService timer) {
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Returns a future that completes with true when the condition holds, or with false after the timeout. */
    public CompletableFuture<Boolean> until(BooleanSupplier condition, Duration timeout) {
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        poll(condition, clock.nanoTime(), timeout.toNanos(), holds);
        return holds;
    }

    private void poll(BooleanSupplier condition, long startNanos, long timeoutNanos, CompletableFuture<Boolean> holds) {
        long waitedNanos = clock.nanoTime() - startNanos;
        if (condition.getAsBoolean()) {
            holds.complete(true);
        } else if (waitedNanos >= timeoutNanos) {
            holds.complete(false);
        } else {
            // The pauses grow, so that a short wait ends promptly and a long one needs few checks.
            long pauseNanos = Math.min(Math.max(MIN_PAUSE_NANOS, waitedNanos / 8), timeoutNanos - waitedNanos);
            timer.schedule(() -> poll(condition, startNanos, timeoutNanos, holds), pauseNanos, TimeUnit.NANOSECONDS);
        }
    }
}
