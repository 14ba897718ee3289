package io.jangada.server.api;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Threads that read ranges, so that no event loop is blocked. If a queue is full, a task is rejected with
 * {@link java.util.concurrent.RejectedExecutionException}.
 */
public final class ReadPool implements AutoCloseable {
    private static final int MAX_WHOLE_STORE_READS = 10;

    private final ThreadPoolExecutor small;
    private final ExecutorService large;
    private final ExecutorService measured;
    private final ExecutorService parts;
    private final ExecutorService whole;

    public ReadPool(int threadCount, int maxQueued) {
        small = threads("jangada-read-", threadCount, maxQueued);
        large = threads("jangada-large-read-", 1, maxQueued);
        measured = threads("jangada-measured-read-", 2, maxQueued);
        parts = threads("jangada-part-read-", 2, Integer.MAX_VALUE);
        whole = threads("jangada-store-read-", 1, MAX_WHOLE_STORE_READS);
    }

    private static ThreadPoolExecutor threads(String name, int count, int maxQueued) {
        AtomicInteger number = new AtomicInteger();
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count, count, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxQueued), task -> {
                    Thread thread = new Thread(task, name + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /** Returns the number of small reads that wait for a thread. */
    int queued() {
        return small.getQueue().size();
    }

    /** Returns the executor for reads with small responses. */
    Executor small() {
        return small;
    }

    /** Returns the executor for reads with large responses. It runs one at a time. */
    Executor large() {
        return large;
    }

    /** Returns the executor for reads that find the length of a response. */
    Executor measured() {
        return measured;
    }

    /**
     * Returns the executor for responses that are read while they are sent. It has its own threads and accepts all
     * tasks, because a response that has begun cannot be rejected. Each response has at most one task.
     */
    Executor parts() {
        return parts;
    }

    /** Returns the executor for reads of the whole store, which can take minutes. It runs one at a time. */
    public Executor wholeStore() {
        return whole;
    }

    @Override
    public void close() {
        small.shutdown();
        large.shutdownNow();
        measured.shutdown();
        parts.shutdown();
        whole.shutdownNow();
        try {
            if (!small.awaitTermination(10, TimeUnit.SECONDS) || !large.awaitTermination(10, TimeUnit.SECONDS)) {
                small.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
