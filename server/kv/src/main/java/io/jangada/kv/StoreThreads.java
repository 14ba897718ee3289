package io.jangada.kv;

import io.jangada.kv.thread.BackgroundThread;
import java.util.concurrent.Executor;

/** The executors of a store, and the action that stops them. */
record StoreThreads(Executor compaction, Executor watches, Runnable stop, boolean inBackground) {

    /** Returns executors that run each task at once, so that simulations are deterministic. */
    static StoreThreads none() {
        return new StoreThreads(Runnable::run, Runnable::run, () -> {}, false);
    }

    /** Starts threads that end when they are idle. */
    static StoreThreads background() {
        BackgroundThread compaction = new BackgroundThread("jangada-kv-compaction");
        BackgroundThread watches = new BackgroundThread("jangada-kv-watches");
        return new StoreThreads(
                compaction,
                watches,
                () -> {
                    compaction.close();
                    watches.close();
                },
                true);
    }
}
