package io.jangada.node.thread;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls one worker each time it has work or its deadline is reached. Each kind of thread needs its own way to wake:
 *
 * <ul>
 *   <li>{@link WorkerThread} owns its thread, and wakes it without a lock or a task.
 *   <li>{@link ExecutorRunner} shares the thread of the network, and lets it serve the sockets between two steps.
 *   <li>{@link Rounds.Member} shares the rounds of a thread with other groups, or runs on any thread of a pool.
 * </ul>
 *
 * <p>No error ends a runner, not even a full heap. If a step throws or cannot be started, another one follows.
 */
public interface WorkerRunner {
    /** The longest time from a step that has thrown to the next step. */
    long RETRY_NANOS = 100_000_000;

    void start();

    /** Returns whether the calling thread runs a step of the worker. */
    default boolean isCurrent() {
        return Thread.currentThread().equals(thread());
    }

    /** Begins no further step. Returns without waiting for the current one; work that is still queued is not done. */
    void stop();

    /** Waits for the last step after {@link #stop}, at most this long. Returns whether it has ended. */
    default boolean awaitEnd(long nanos) {
        return await(() -> thread() == null, nanos);
    }

    /** Polls a condition for at most this long, and returns its last result. Ignores interrupts. */
    static boolean await(BooleanSupplier done, long nanos) {
        long untilNanos = System.nanoTime() + nanos;
        boolean interrupted = false;
        while (!done.getAsBoolean() && untilNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(200_000);
            // With the interrupt status set, the thread would not sleep.
            interrupted |= Thread.interrupted();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return done.getAsBoolean();
    }

    /** Returns the thread that runs a step of the worker, or null if none does. */
    @Nullable
    Thread thread();
}
