package io.jangada;

import java.time.Duration;

/**
 * The time that a closing host waits for each of its nodes. It halves after each node whose disk hangs, because the
 * nodes usually share that disk. Not thread-safe.
 */
final class CloseLimit {
    private static final long MIN_MILLIS = 10;

    private long millis = 10_000;

    void close(RunningNode<?> node) {
        try {
            node.close(Duration.ofMillis(millis));
        } finally {
            if (node.waitsForDisk()) {
                millis = Math.max(MIN_MILLIS, millis / 2);
            }
        }
    }
}
