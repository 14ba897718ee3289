package io.jangada.admin;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Repeats a step while its failures are temporary. Each step reads the state again, so it may follow any earlier one.
 */
final class Repetitions {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private Repetitions() {}

    /** Returns the first result, or throws the last failure. */
    static <T> T within(Duration time, Supplier<T> step) {
        long begin = System.nanoTime();
        while (true) {
            try {
                return step.get();
            } catch (AdminException e) {
                if (!e.safeToRetry()
                        || Duration.ofNanos(System.nanoTime() - begin).compareTo(time) > 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
