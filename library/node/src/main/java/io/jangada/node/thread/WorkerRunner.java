package io.jangada.node.thread;

import org.jspecify.annotations.Nullable;

/**
 * Calls one worker each time it has work or its deadline is reached. Each kind of thread needs its own way to wake:
 *
 * <ul>
 *   <li>{@link WorkerThread} owns its thread, and wakes it without a lock or a task.
 *   <li>{@link ExecutorRunner} shares the thread of the network, and lets it serve the sockets between two steps.
 *   <li>{@link PooledRunner} runs on any thread of a pool, and uses a lock so that its steps do not overlap.
 * </ul>
 */
public interface WorkerRunner {

    void start();

    /** Returns whether the calling thread runs a step of the worker. */
    boolean isCurrent();

    /** Begins no further step. Returns without waiting for the current one; work that is still queued is not done. */
    void stop();

    /** Waits for the last step after {@link #stop}, at most this long. Returns whether it has ended. */
    boolean awaitEnd(long nanos);

    /** Returns the thread that runs a step of the worker, or null if none does. */
    @Nullable
    Thread thread();
}
