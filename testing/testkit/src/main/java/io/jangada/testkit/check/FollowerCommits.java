package io.jangada.testkit.check;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks that a node with a damaged log commits an entry only with a proof that the leader has the same one: an append
 * or a snapshot up to that entry, or a later entry of the leader's term (§5.3). An acknowledgement from before the
 * damage is no proof, because a repair can replace the acknowledged entries by those of a deposed leader.
 *
 * <p>The wrong entry needs five voters, two deposed leaders and two damaged writes, which random faults almost never
 * produce. So this class checks the rule, and not its effect.
 */
final class FollowerCommits {
    /** For each node that has found damage at its start, the last indexes of the appends and snapshots since then. */
    private final Map<NodeId, TreeSet<Long>> offered = new HashMap<>();

    void started(NodeId node, boolean damaged) {
        offered.remove(node);
        if (damaged) {
            offered.put(node, new TreeSet<>());
        }
    }

    void received(Message message) {
        TreeSet<Long> indexes = offered.get(message.to());
        if (indexes != null && message instanceof AppendRequest append) {
            indexes.add(append.lastNewIndex());
        } else if (indexes != null && message instanceof SnapshotRequest piece) {
            indexes.add(piece.snapshot().index());
        }
    }

    /** Checks two consecutive status reports of a node with this disk. */
    void observed(RaftStatus before, RaftStatus now, LogMirror disk) {
        TreeSet<Long> indexes = offered.get(now.self());
        // The terms of entries are known only after the node has handed them to its disk.
        if (indexes == null || now.commitIndex() == before.commitIndex() || now.lastIndex() != disk.lastWritten()) {
            return;
        }
        if (disk.writtenTerm(now.lastIndex()) < before.term()
                && indexes.subSet(now.commitIndex(), true, now.lastIndex(), true)
                        .isEmpty()) {
            throw new SafetyViolation(
                    "FollowerCommits",
                    "node " + now.self() + " commits entry " + now.commitIndex() + " of its damaged log in term "
                            + now.term() + ", but has not compared that entry with the log of a leader");
        }
    }
}
