package io.jangada.node.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads for user code of many nodes. While tasks wait and no thread takes one, the executor adds threads, so that
 * user code that blocks in one node does not stop the others. Threads end after 2 s without work.
 */
final class GrowingExecutor implements Executor {
    private static final int MAX_THREADS = 1_024;
    private static final long IDLE_SECONDS = 2;
    private static final long CHECK_MILLIS = 100;

    private final int usualThreads;
    private final ThreadPoolExecutor threads;
    private long previouslyCompleted = -1;

    GrowingExecutor(int usualThreads, ThreadFactory factory) {
        this.usualThreads = usualThreads;
        this.threads = new ThreadPoolExecutor(
                usualThreads, usualThreads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Adapts the number of threads until the timer is shut down. */
    GrowingExecutor watchedBy(ScheduledExecutorService timer) {
        timer.scheduleWithFixedDelay(this::adapt, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return this;
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    private void adapt() {
        int size = threads.getCorePoolSize();
        if (threads.getQueue().isEmpty()) {
            previouslyCompleted = -1;
            if (size > usualThreads && threads.getActiveCount() < usualThreads) {
                threads.setCorePoolSize(usualThreads);
                threads.setMaximumPoolSize(usualThreads);
            }
            return;
        }
        long completed = threads.getCompletedTaskCount();
        if (completed == previouslyCompleted && size < MAX_THREADS) {
            int more = Math.min(2 * size, MAX_THREADS);
            threads.setMaximumPoolSize(more);
            threads.setCorePoolSize(more);
        }
        previouslyCompleted = completed;
    }

    /** Ends each thread as soon as it has no work. Later tasks still run: closed nodes fail late requests. */
    void close() {
        threads.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
    }
}
