package io.jangada.testkit.check;

import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks snapshots (§7): they cover committed entries only, have the right membership, survive crashes unless the disk
 * is damaged, and are durable before the log is compacted.
 */
public final class SnapshotSafety {
    private static final String PROMISE = "SnapshotSafety";

    private final Map<NodeId, SnapshotMeta> newest = new HashMap<>();
    private final Set<NodeId> decayed = new HashSet<>();
    /**
     * Nodes whose log began after their newest snapshot at the last start, until they reset the log. Such a log does
     * not count, and the node may truncate it.
     */
    private final Set<NodeId> withoutBeginning = new HashSet<>();

    /** Checks a snapshot that a node's store has made durable. */
    public void stored(NodeId node, SnapshotMeta snapshot, CommittedLedger ledger, MembershipSafety memberships) {
        if (snapshot.index() > ledger.last()
                || ledger.line(snapshot.index()).slot().term() != snapshot.term()) {
            throw new SafetyViolation(
                    PROMISE, "node " + node + " has a snapshot of an entry that is not committed: " + snapshot);
        }
        MembershipAt expected = memberships.committedAt(snapshot.index());
        // A node that joins later has no membership before the first one in the log.
        boolean unknown = expected.index() == 0
                && snapshot.membership().index() == 0
                && snapshot.membership().membership().isNone();
        if (!unknown && !snapshot.membership().equals(expected)) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " has a snapshot with a wrong membership, expected " + expected + ": " + snapshot);
        }
        newest.merge(node, snapshot, (old, young) -> young.index() >= old.index() ? young : old);
    }

    /** Checks that a snapshot covers all entries before the start of a node's log. */
    public void begins(NodeId node, LogBase base) {
        SnapshotMeta snapshot = newest.get(node);
        if ((snapshot == null ? 0 : snapshot.index()) < base.index()) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " compacts its log up to entry " + base.index() + ", but its newest snapshot is "
                            + snapshot);
        }
    }

    /** Permits this node to find fewer or older snapshots at its next start: its disk may be damaged. */
    public void mayHaveDecayed(NodeId node) {
        decayed.add(node);
    }

    /** Checks the snapshot and the log that a node finds at its start. */
    public void started(NodeId node, @Nullable SnapshotMeta found, LogState log) {
        SnapshotMeta known = newest.get(node);
        long covered = found == null ? 0 : found.index();
        if (decayed.contains(node)) {
            newest.remove(node);
            if (found != null) {
                newest.put(node, found);
            }
            if (covered < log.firstIndex() - 1) {
                withoutBeginning.add(node);
            }
            return;
        }
        if (known != null && covered < known.index()) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + node + " had the snapshot " + known + ", but found " + found + " after a restart");
        }
        if (covered < log.firstIndex() - 1) {
            throw new SafetyViolation(
                    PROMISE,
                    "the log of node " + node + " begins at entry " + log.firstIndex() + ", but its snapshot is "
                            + found);
        }
    }

    /** Records that this node has reset its log. */
    void logReset(NodeId node) {
        withoutBeginning.remove(node);
    }

    /** Returns whether this node has lost the snapshot before its log. */
    boolean lacksBeginning(NodeId node) {
        return withoutBeginning.contains(node);
    }

    /** Records that a node has lost its disk. */
    public void wiped(NodeId node) {
        newest.remove(node);
    }
}
