package io.jangada.node.thread;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits on a monitor without reacting to interrupts. */
public final class Monitors {
    private Monitors() {}

    /**
     * Waits at most this long for a condition, and returns whether it holds. The caller must own the monitor. Keeps the
     * interrupt status.
     */
    public static boolean await(Object monitor, BooleanSupplier condition, long nanos) {
        long untilNanos = System.nanoTime() + nanos;
        boolean interrupted = false;
        for (long left = nanos; !condition.getAsBoolean() && left > 0; left = untilNanos - System.nanoTime()) {
            try {
                TimeUnit.NANOSECONDS.timedWait(monitor, Math.max(left, 1_000_000));
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return condition.getAsBoolean();
    }
}
