package io.jangada.server.api.call;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads that read ranges, so that no event loop is blocked. If a queue is full, a task is rejected with
 * {@link java.util.concurrent.RejectedExecutionException}.
 *
 * @param small reads responses that are not known to be large or costly
 * @param large reads or measures large or costly responses
 * @param parts accepts all tasks, because a response that has begun cannot be rejected. Each stream has at most one
 * @param wholeStore runs reads of the whole store, which can take minutes, one at a time
 * @param dedicated gives each task a thread, for backups and password hashes. The callers limit their number
 */
public record ReadPool(
        ThreadPoolExecutor small,
        ThreadPoolExecutor large,
        ThreadPoolExecutor parts,
        ThreadPoolExecutor wholeStore,
        Executor dedicated)
        implements AutoCloseable {
    private static final int MAX_WHOLE_STORE_READS = 10;

    public ReadPool(int threadCount, int maxQueued) {
        this(
                threads("jangada-read", threadCount, maxQueued),
                threads("jangada-large-read", 2, maxQueued),
                threads("jangada-part-read", 2, Integer.MAX_VALUE),
                threads("jangada-store-read", 1, MAX_WHOLE_STORE_READS),
                startEach(new DefaultThreadFactory("jangada-task", true)));
    }

    private static Executor startEach(ThreadFactory threads) {
        return task -> threads.newThread(task).start();
    }

    private static ThreadPoolExecutor threads(String name, int count, int maxQueued) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count,
                count,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(maxQueued),
                new DefaultThreadFactory(name, true));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    @Override
    public void close() {
        List.of(small, large, parts).forEach(ThreadPoolExecutor::shutdown);
        wholeStore.shutdownNow();
        try {
            if (!small.awaitTermination(10, TimeUnit.SECONDS) || !large.awaitTermination(10, TimeUnit.SECONDS)) {
                small.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
