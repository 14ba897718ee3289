package io.jangada.node.request;

import io.jangada.api.error.OverloadedException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The open restore of a node. Thread-safe. */
public final class RestoreSlot {
    private final AtomicReference<@Nullable RestoreRequest> open = new AtomicReference<>();

    /** Passes a restore to the loop, or fails it if another one is open. */
    public void submit(RestoreRequest restore) {
        if (!open.compareAndSet(null, restore)) {
            restore.future.completeExceptionally(
                    new OverloadedException("Cannot restore the backup: another restore is running. Wait for its end"));
        }
    }

    public @Nullable RestoreRequest current() {
        return open.get();
    }

    public void remove(RestoreRequest restore) {
        open.compareAndSet(restore, null);
    }
}
