package io.jangada.testkit.sim.world;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Majority;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The nodes whose disks may lack data that the nodes have acknowledged. Limits damage to a minority, so that an intact
 * copy of every acknowledged entry is left.
 *
 * <p>A node counts until it has repaired its data.
 */
public final class DamagedNodes {
    /** The damaged nodes, and whether missing data was found on their disks. */
    private final Map<NodeId, Boolean> missingFound = new TreeMap<>();

    /** The index before the log of each node at its latest repair. */
    private final Map<NodeId, Long> baseAtRepair = new TreeMap<>();

    private boolean closed;

    /** Ends all damage. */
    public void close() {
        closed = true;
    }

    /** Returns whether damage has not ended. */
    public boolean isOpen() {
        return !closed;
    }

    /** Returns whether the disk of this node may be damaged: a majority of this membership stays intact. */
    public boolean mayDamage(NodeId node, Membership membership) {
        Set<NodeId> intact = new HashSet<>(membership.members());
        intact.removeAll(missingFound.keySet());
        intact.remove(node);
        return Majority.of(membership, intact);
    }

    /** Returns whether the disk of this node was damaged and the node has not repaired its data. */
    public boolean isDamaged(NodeId node) {
        return missingFound.containsKey(node);
    }

    /** Records that the disk of this node was damaged. */
    public void damaged(NodeId node) {
        missingFound.putIfAbsent(node, false);
    }

    /** Records that this node has found missing data at its start. A torn write alone is no damage. */
    public void foundMissing(NodeId node) {
        missingFound.replace(node, true);
    }

    /** Records that this node lacks no data, and where its log starts. Returns whether it lacked data before. */
    public boolean repaired(NodeId node, long baseIndex) {
        boolean lacked = Boolean.TRUE.equals(missingFound.remove(node));
        if (lacked) {
            baseAtRepair.put(node, baseIndex);
        }
        return lacked;
    }

    /** Returns the last entry that this node may have replaced by a snapshot to repair its log; 0 if there is none. */
    public long baseAtRepair(NodeId node) {
        return baseAtRepair.getOrDefault(node, 0L);
    }
}
