package io.jangada.storage;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.storage.format.FolderOwner;

/** The owner of a log folder. A new folder stores it, and each later opening requires the same owner. */
public record LogIdentity(ClusterId cluster, NodeId node) {

    public LogIdentity {
        if (node.isNone()) {
            throw new IllegalArgumentException("node id 0 cannot own a log. Use another id");
        }
    }

    static LogIdentity of(FolderOwner owner) {
        return new LogIdentity(owner.cluster(), owner.node());
    }

    FolderOwner toOwner() {
        return new FolderOwner(cluster, node);
    }

    @Override
    public String toString() {
        return toOwner().toString();
    }
}
