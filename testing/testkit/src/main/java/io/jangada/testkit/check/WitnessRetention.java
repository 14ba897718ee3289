package io.jangada.testkit.check;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that a voting witness compacts an entry only if each majority has a full member with it. The snapshot of a
 * witness has no state, so a majority without such a member could never apply the entry.
 */
final class WitnessRetention {
    private WitnessRetention() {}

    /**
     * Checks a node that compacts or resets its log up to this committed entry.
     *
     * @param disks the disks of all nodes, including the content that damaged and wiped disks have had
     */
    static void compacts(NodeId node, long index, Slot slot, Membership membership, Collection<LogMirror> disks) {
        if (!membership.isVoter(node) || !membership.infoOf(node).isWitness()) {
            return;
        }
        Set<NodeId> without = new TreeSet<>(membership.members());
        for (LogMirror disk : disks) {
            if (!membership.infoOf(disk.node()).isWitness() && disk.hasDurable(index, slot)) {
                without.remove(disk.node());
            }
        }
        if (Majority.of(membership, without)) {
            throw new SafetyViolation(
                    "WitnessRetention",
                    "witness " + node + " compacts its log up to entry " + index
                            + ", but the nodes without that entry, " + without + ", are a majority of " + membership);
        }
    }
}
