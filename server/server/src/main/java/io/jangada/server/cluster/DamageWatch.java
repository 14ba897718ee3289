package io.jangada.server.cluster;

import static java.util.Objects.requireNonNullElse;

import io.jangada.api.DamagedStateException;
import io.jangada.api.NodeEvent;
import io.jangada.api.RaftNode;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.engine.EngineException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records the first damage that is found in the files of a store, and its last failed snapshot. Thread-safe. */
public final class DamageWatch {
    private static final String DAMAGED_STATE = DamagedStateException.class.getName() + ": ";

    private final CompletableFuture<String> found = new CompletableFuture<>();
    private volatile NodeEvent.@Nullable SnapshotFailed failedSnapshot;

    /** Starts to watch the reads of the store, and the snapshots and commands of its node. */
    public static DamageWatch begin(RaftNode<?> node, KeyValueStore store) {
        DamageWatch watch = new DamageWatch();
        store.whenDamaged(failure -> damageOf(failure).ifPresent(watch::report));
        node.onStatusChange(status -> damageOf(status.failure()).ifPresent(watch::report));
        // The node finds damage when it sends a file that its snapshot shares with the store. The next snapshot fails.
        node.observe(NodeEvent.SnapshotFailed.class, failed -> {
            if (failed.peer().isNone()) {
                watch.failedSnapshot = failed;
            }
            int at = failed.reason().indexOf(DAMAGED_STATE);
            if (at >= 0) {
                watch.report(failed.reason().substring(at + DAMAGED_STATE.length()));
            }
        });
        return watch;
    }

    /** Returns a description of the damage if a damaged store has caused this failure. */
    public static Optional<String> damageOf(@Nullable Throwable failure) {
        if (failure == null) {
            return Optional.empty();
        }
        if (failure instanceof DamagedStateException) {
            return Optional.of(requireNonNullElse(failure.getMessage(), "a file is damaged"));
        }
        String damage = failure instanceof EngineException engine ? engine.damage() : null;
        return damage != null ? Optional.of(damage) : damageOf(failure.getCause());
    }

    private void report(String damage) {
        found.complete(damage);
    }

    /** Returns a description of the damage, if any was found. */
    public Optional<String> found() {
        return found.isDone() ? Optional.of(found.join()) : Optional.empty();
    }

    /** Returns why the node could not write a snapshot, unless the one at this index is at least as new. */
    public Optional<String> failedSnapshot(long snapshotIndex) {
        return Optional.ofNullable(failedSnapshot)
                .filter(failed -> failed.index() > snapshotIndex)
                .map(NodeEvent.SnapshotFailed::reason);
    }

    /** Repeats a failed snapshot. The node itself would wait until the next one is due. */
    public void repeatSnapshot(RaftNode<?> node) {
        if (failedSnapshot(node.status().raft().snapshotIndex()).isPresent()) {
            node.takeSnapshot();
        }
    }

    /** Runs the action once, when damage has been found. The action must not block. */
    public void whenFound(Runnable action) {
        found.thenRun(action);
    }
}
