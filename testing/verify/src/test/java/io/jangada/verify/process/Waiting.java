package io.jangada.verify.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions in other processes. Tests may poll only here, because another process cannot notify them. */
public final class Waiting {
    private static final long PAUSE_NANOS = 50_000_000;

    private Waiting() {}

    /**
     * Waits until a condition is true and returns how long that took. After {@code limit}, fails with the description
     * {@code what} and the details {@code details}.
     */
    public static Duration until(String what, Duration limit, BooleanSupplier condition, Supplier<String> details) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new AssertionError(
                        "Timeout after " + limit + " while waiting for: " + what + "\n" + details.get());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
