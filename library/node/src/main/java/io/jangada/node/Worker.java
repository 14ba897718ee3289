package io.jangada.node;

/**
 * A part of a node that works in steps and owns no thread. In production each worker has a thread or shares the threads
 * of a {@link WorkerPool}; a simulator calls the workers in an order of its choice.
 *
 * <p>Only one thread at a time calls {@link #runOnce}.
 */
public interface Worker {

    /**
     * Does the work that is waiting.
     *
     * @param nowNanos the time that the caller last read from the node's clock. The process may have been paused since
     *     then, so a worker that needs the exact time reads the clock itself.
     * @return the time of the next call at the latest, on the same clock; {@link Long#MAX_VALUE} for no deadline
     */
    long runOnce(long nowNanos);

    /** Returns the role of this worker, for the names of threads. */
    String roleName();

    /**
     * Sets the callback that runs, on any thread, each time new work for {@link #runOnce} arrives. Call this before the
     * first work arrives.
     */
    void onWork(Runnable signal);
}
