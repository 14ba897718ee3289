package io.jangada.node.request;

import static java.util.Objects.requireNonNull;

import io.jangada.api.spi.Backup;
import io.jangada.core.model.SnapshotMeta;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A request to replace the state of the group by a backup. Thread-safe. */
public final class RestoreRequest {
    public final RequestFuture<Long> future;
    public final long deadlineNanos;
    public final Backup backup;
    private final Executor reader;
    private volatile boolean interrupted;
    private volatile @Nullable SnapshotMeta replaced;

    public RestoreRequest(Backup backup, Executor reader, long deadlineNanos, RequestFuture<Long> future) {
        this.future = future;
        this.backup = requireNonNull(backup, "backup");
        this.reader = requireNonNull(reader, "reader");
        this.deadlineNanos = deadlineNanos;
    }

    /** Asks the loop to end the request in its next turn. */
    public void interrupt() {
        interrupted = true;
    }

    public boolean isInterrupted() {
        return interrupted || future.isCancelled();
    }

    /** Sets the snapshot of the state that the backup replaces. */
    public void replaces(SnapshotMeta snapshot) {
        replaced = snapshot;
    }

    /** Starts to read the next piece. The result is empty after the last one, when the replaced state is saved. */
    public CompletableFuture<Optional<Backup.Piece>> read(int maxBytes) {
        CompletableFuture<Optional<Backup.Piece>> piece = new CompletableFuture<>();
        try {
            reader.execute(() -> {
                try {
                    Backup.Piece next = backup.next(maxBytes);
                    SnapshotMeta previous = replaced;
                    if (next == null && previous != null) {
                        backup.saveReplaced(previous);
                    }
                    piece.complete(Optional.ofNullable(next));
                } catch (Throwable e) {
                    piece.completeExceptionally(e);
                }
            });
        } catch (Throwable e) {
            piece.completeExceptionally(e);
        }
        return piece;
    }
}
