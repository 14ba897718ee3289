package io.jangada.kv;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.mvcc.Conversion;
import io.jangada.kv.mvcc.DiskPressure;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.kv.mvcc.IndexRoom;
import io.jangada.kv.mvcc.PhysicalCompaction;
import io.jangada.kv.mvcc.View;
import io.jangada.kv.mvcc.Views;
import io.jangada.kv.mvcc.WatchGrace;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The current generation of a store, and those that a restored snapshot has replaced while readers still use them.
 * Readers may be on any thread.
 */
final class Generations {
    private final StoreThreads threads;
    private final IndexMemory memory;
    private final DiskPressure diskPressure;
    private final WatchGrace grace;
    private final CompletableFuture<EngineException> damage = new CompletableFuture<>();
    private volatile Generation current;
    private CompletableFuture<Void> replacedEnginesClosed = CompletableFuture.completedFuture(null);

    /** Creates the engine that replaces an old one. */
    interface Replacement {
        Engine of(Engine old, IndexRoom room) throws IOException;
    }

    Generations(Engine engine, StoreThreads threads, IndexMemory memory, DiskPressure diskPressure, WatchGrace grace) {
        this.memory = memory;
        this.threads = threads;
        this.diskPressure = diskPressure;
        this.grace = grace;
        this.current = open(engine, new IndexRoom(memory));
    }

    /** Takes over an engine, and converts it if necessary. If that fails, the engine is closed. */
    Generation open(Engine engine, IndexRoom room) {
        Engine converted = engine;
        try {
            converted = Conversion.ifNeeded(engine, room);
            Views views = new Views(converted, room, damage::complete);
            return new Generation(
                    converted,
                    views,
                    new PhysicalCompaction(
                            converted, views, threads.compaction(), diskPressure, grace, threads.inBackground()));
        } catch (Throwable e) {
            converted.close();
            throw e;
        }
    }

    void whenDamaged(Consumer<EngineException> action) {
        damage.thenAccept(action);
    }

    long indexBytes() {
        Views views = current.views();
        try (View view = acquire()) {
            return views.indexBytes(view);
        }
    }

    IndexMemory memory() {
        return memory;
    }

    Generation current() {
        return current;
    }

    /** Returns where the store is, for error messages. */
    String place() {
        return "the key-value store in " + current.engine().place();
    }

    /**
     * Returns the current view, which the caller must close soon; null if the store is closed. If a restore replaces
     * the engine meanwhile, the new one is used.
     */
    @Nullable
    View tryAcquire() {
        while (true) {
            Generation now = current;
            View view = now.acquire();
            if (view != null || now.equals(current)) {
                return view;
            }
        }
    }

    /**
     * Returns the current view, which the caller must close soon.
     *
     * @throws IllegalStateException if the store is closed
     */
    View acquire() {
        View view = tryAcquire();
        if (view == null) {
            throw new IllegalStateException(place() + " is closed");
        }
        return view;
    }

    /** Asks the current engine, which stays open meanwhile. */
    <T> T ask(Function<Engine, T> question) {
        while (true) {
            Generation now = current;
            try (View guard = now.acquire()) {
                if (guard != null) {
                    return question.apply(now.engine());
                }
            }
            if (now.equals(current)) {
                throw new IllegalStateException(place() + " is closed");
            }
        }
    }

    /** Replaces the current engine, which is closed when its last reader ends. */
    void replace(Generation fresh) {
        Generation old = current;
        current = fresh;
        replacedEnginesClosed = CompletableFuture.allOf(replacedEnginesClosed, old.retire());
    }

    /** Waits for all readers to end, then closes all engines. */
    void close() {
        current.close();
        replacedEnginesClosed.join();
    }
}
