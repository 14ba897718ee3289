package io.jangada.kv.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** An executor with one daemon thread, which ends after ten idle seconds. */
public final class BackgroundThread implements Executor, AutoCloseable {
    private final ThreadPoolExecutor pool;

    public BackgroundThread(String name) {
        pool = new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(16), task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Accepts no more tasks. Tasks that were accepted before still run. */
    @Override
    public void close() {
        pool.shutdown();
    }
}
