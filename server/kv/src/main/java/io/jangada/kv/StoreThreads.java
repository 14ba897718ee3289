package io.jangada.kv;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The executors of a store, and the action that stops them. */
record StoreThreads(Executor compaction, Executor watches, Runnable stop, boolean inBackground) {

    /** Returns executors that run each task at once, so that simulations are deterministic. */
    static StoreThreads none() {
        return new StoreThreads(Runnable::run, Runnable::run, () -> {}, false);
    }

    /** Starts threads that end after ten idle seconds. */
    static StoreThreads background() {
        ThreadPoolExecutor compaction = daemonThread("jangada-kv-compaction");
        ThreadPoolExecutor watches = daemonThread("jangada-kv-watches");
        return new StoreThreads(
                compaction,
                watches,
                () -> {
                    compaction.shutdown();
                    watches.shutdown();
                },
                true);
    }

    private static ThreadPoolExecutor daemonThread(String name) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(16), task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
