package io.jangada.node.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An executor for user code that may block. While tasks wait and none completes, {@link #adapt} adds threads, so that
 * one blocked task does not stop the others. Threads end after 2 s without work. Thread-safe.
 */
final class GrowingExecutor implements Executor {
    private static final long IDLE_SECONDS = 2;

    private final int usualThreads;
    private final int maxThreads;
    private final ThreadPoolExecutor threads;
    private long previouslyCompleted = -1;
    private boolean closed;

    GrowingExecutor(int usualThreads, int maxThreads, ThreadFactory factory) {
        this.usualThreads = usualThreads;
        this.maxThreads = Math.max(usualThreads, maxThreads);
        this.threads = new ThreadPoolExecutor(
                usualThreads, usualThreads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Doubles the threads if tasks wait and none has completed since the previous call. Call it periodically. */
    synchronized void adapt() {
        int size = threads.getCorePoolSize();
        if (threads.getQueue().isEmpty()) {
            previouslyCompleted = -1;
            if (!closed && size > usualThreads && threads.getActiveCount() < usualThreads) {
                threads.setCorePoolSize(usualThreads);
                threads.setMaximumPoolSize(usualThreads);
            }
            return;
        }
        // With a full heap, threads can end without a replacement.
        threads.prestartCoreThread();
        long completed = threads.getCompletedTaskCount();
        if (completed == previouslyCompleted && size < maxThreads) {
            growTo(Math.min(2 * size, maxThreads));
        }
        previouslyCompleted = completed;
    }

    private void growTo(int size) {
        threads.setMaximumPoolSize(size);
        threads.setCorePoolSize(size);
    }

    /**
     * Ends each thread as soon as it has no work. Later tasks still run, because a closed node fails late requests.
     * They get a thread at once, because nothing calls {@link #adapt} then.
     */
    synchronized void close() {
        closed = true;
        threads.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        growTo(maxThreads);
    }
}
