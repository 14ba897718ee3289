package io.jangada.api.internal;

import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Blocks a thread while a disk is full. */
public final class SpaceWait {
    private static final long PAUSE_NANOS = 500_000_000;

    /** File operations that start from a known state, even after a failed attempt. */
    public interface Attempt<T> {
        T run() throws IOException;
    }

    private SpaceWait() {}

    /**
     * Repeats an attempt as long as it fails for lack of space. An interrupt ends the wait with that failure.
     *
     * @param waits gets the first such failure, and returns whether to wait
     */
    public static <T> T repeat(Attempt<T> attempt, Predicate<IOException> waits) throws IOException {
        for (boolean first = true; ; first = false) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (!FileErrors.isDiskFull(e) || (first && !waits.test(e))) {
                    throw e;
                }
                // No signal reports free space.
                LockSupport.parkNanos(PAUSE_NANOS);
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }
}
