package io.jangada.node;

import io.jangada.api.error.OverloadedException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The open restore of a node. Thread-safe. */
final class RestoreRequests {
    private final AtomicReference<@Nullable Restore> open = new AtomicReference<>();

    /** Passes a restore to the loop, or fails it if another one is open. */
    void submit(Restore restore) {
        if (!open.compareAndSet(null, restore)) {
            restore.future.completeExceptionally(
                    new OverloadedException("Cannot restore the backup: another restore is running. Wait for its end"));
        }
    }

    @Nullable
    Restore current() {
        return open.get();
    }

    void remove(Restore restore) {
        open.compareAndSet(restore, null);
    }
}
