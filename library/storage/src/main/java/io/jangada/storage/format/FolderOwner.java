package io.jangada.storage.format;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import java.util.Objects;

/** The node to which a log folder belongs, and its cluster. */
public record FolderOwner(ClusterId cluster, NodeId node) {
    @Override
    public String toString() {
        return "node " + node + " of cluster " + cluster;
    }

    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        return other instanceof FolderOwner that && cluster.equals(that.cluster) && node.equals(that.node);
    }

    @Override
    public int hashCode() {
        return Objects.hash(cluster, node);
    }
}
