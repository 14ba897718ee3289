package io.jangada.api.internal;

import java.util.concurrent.locks.LockSupport;

/** Protects work that must not be lost while the heap is full. */
public final class FullHeap {
    private static final long PAUSE_NANOS = 100_000_000;

    private FullHeap() {}

    /**
     * Returns a task that repeats an idempotent action until it ends without an {@link OutOfMemoryError}. The task
     * blocks while it waits, and needs no memory of its own.
     */
    public static Runnable repeating(Runnable action) {
        return () -> {
            while (true) {
                try {
                    action.run();
                    return;
                } catch (OutOfMemoryError e) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        };
    }
}
