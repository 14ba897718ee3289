package io.jangada.node.thread;

import org.jspecify.annotations.Nullable;

/** Calls one worker each time it has work or its deadline is reached. */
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
