package io.jangada.objects.outcome;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets a crowd of callers share one read of the node. Each gets a read that starts after its call. Thread-safe. */
public final class SharedReads<T> {
    /** With fewer open reads, a caller has its own, so that it waits for no other one. */
    private static final int MAX_OPEN = 4;

    private final Supplier<CompletableFuture<T>> source;
    private int open;
    private @Nullable CompletableFuture<T> next;

    public SharedReads(Supplier<CompletableFuture<T>> source) {
        this.source = source;
    }

    /** Returns the result of a read. Do not complete the future. */
    public CompletableFuture<T> read() {
        synchronized (this) {
            if (open == MAX_OPEN) {
                next = next == null ? new CompletableFuture<>() : next;
                return next;
            }
            open++;
        }
        return start(new CompletableFuture<>());
    }

    private CompletableFuture<T> start(CompletableFuture<T> result) {
        CompletableFuture.completedFuture(source).thenCompose(Supplier::get).whenComplete((value, failure) -> {
            CompletableFuture<T> waiting = takeNext();
            if (waiting != null) {
                start(waiting);
            }
            boolean _ = failure == null ? result.complete(value) : result.completeExceptionally(failure);
        });
        return result;
    }

    private synchronized @Nullable CompletableFuture<T> takeNext() {
        CompletableFuture<T> waiting = next;
        next = null;
        open -= waiting == null ? 1 : 0;
        return waiting;
    }
}
