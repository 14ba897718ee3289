package io.jangada.kv;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.mvcc.ApplyBatch;
import io.jangada.kv.mvcc.DiskPressure;
import io.jangada.kv.mvcc.View;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The current generation of a store, and those that a restored snapshot has replaced while readers still use them.
 * Readers may be on any thread.
 */
final class Generations {
    private final Executor background;
    private final DiskPressure diskPressure;
    private final StoreFormat format = new StoreFormat();
    private volatile Generation current;
    private CompletableFuture<Void> replacedEnginesClosed = CompletableFuture.completedFuture(null);

    /** Creates the engine that replaces an old one. */
    interface Replacement {
        Engine of(Engine old) throws IOException;
    }

    Generations(Engine engine, Executor background, DiskPressure diskPressure) {
        this.background = background;
        this.diskPressure = diskPressure;
        this.current = new Generation(engine, background, diskPressure);
    }

    Generation current() {
        return current;
    }

    StoreFormat format() {
        return format;
    }

    /** Returns an empty batch on top of the current view. */
    ApplyBatch openBatch(AuthState auth) {
        format.update(current);
        return new ApplyBatch(acquire(), current.views(), auth);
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
            if (view != null || now == current) {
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
            if (now == current) {
                throw new IllegalStateException(place() + " is closed");
            }
        }
    }

    /** Replaces the current engine, which is closed when its last reader ends. */
    void replace(Engine fresh) {
        Generation old = current;
        current = new Generation(fresh, background, diskPressure);
        replacedEnginesClosed = CompletableFuture.allOf(replacedEnginesClosed, old.engineClosed());
        old.retire();
    }

    /** Waits for all readers to end, then closes all engines. */
    void close() {
        current.close();
        replacedEnginesClosed.join();
    }
}
