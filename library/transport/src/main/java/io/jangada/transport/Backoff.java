package io.jangada.transport;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Calculates the pauses between attempts to connect. They double up to a maximum, and are shortened at random, so that
 * nodes do not connect at the same time. Not thread-safe.
 */
final class Backoff {
    private final long minNanos;
    private final long maxNanos;
    private long nextNanos;

    Backoff(long minNanos, long maxNanos) {
        this.minNanos = minNanos;
        this.maxNanos = maxNanos;
        this.nextNanos = minNanos;
    }

    long nextDelayNanos() {
        long ceiling = nextNanos;
        nextNanos = Math.min(maxNanos, ceiling * 2);
        return ceiling / 2 + ThreadLocalRandom.current().nextLong(ceiling / 2 + 1);
    }

    /** Returns to the shortest pause. */
    void reset() {
        nextNanos = minNanos;
    }
}
