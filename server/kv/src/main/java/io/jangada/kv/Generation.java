package io.jangada.kv;

import io.jangada.core.model.LogPosition;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.mvcc.PhysicalCompaction;
import io.jangada.kv.mvcc.View;
import io.jangada.kv.mvcc.Views;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One engine of a store, with its views and its compaction. A restore replaces the current generation by a new one. */
record Generation(Engine engine, Views views, PhysicalCompaction compaction) {
    /** Returns the current view, which the caller must close; null if this generation was replaced or closed. */
    @Nullable
    View acquire() {
        return views.acquire();
    }

    /** Writes the applied index to the engine if the engine has an older one. */
    void catchUp(LogPosition applied) {
        View view = acquire();
        if (view == null) {
            return;
        }
        boolean lags;
        try (view) {
            lags = view.meta().appliedIndex() < applied.index();
        }
        if (lags) {
            views.commitIndex(applied);
        }
    }

    /**
     * Accepts no more readers, and closes the engine when the last one has ended.
     *
     * @return completes when the engine is closed, exceptionally if closing fails
     */
    CompletableFuture<Void> retire() {
        return views.retire().thenRun(engine::close);
    }

    /** Waits for all readers to end, then closes the engine. */
    void close() {
        try {
            // An interrupt must not end this wait: closing the engine while a reader uses it would crash the process.
            views.retire().join();
        } finally {
            engine.close();
        }
    }
}
