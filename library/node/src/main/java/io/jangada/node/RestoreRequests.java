package io.jangada.node;

import io.jangada.api.error.OverloadedException;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The open restore of a node, and the peers whose version cannot take part in one. Thread-safe. */
final class RestoreRequests {
    private final AtomicReference<@Nullable Restore> open = new AtomicReference<>();
    private final Set<NodeId> outdated = ConcurrentHashMap.newKeySet();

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

    void peerReadsRestores(NodeId peer, boolean reads) {
        if (reads) {
            outdated.remove(peer);
        } else {
            outdated.add(peer);
        }
    }

    /** Returns the members whose latest connection was from a version that cannot read the entries of a restore. */
    List<NodeId> outdatedAmong(List<NodeId> members) {
        return members.stream().filter(outdated::contains).toList();
    }
}
