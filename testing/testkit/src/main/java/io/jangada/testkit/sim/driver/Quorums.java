package io.jangada.testkit.sim.driver;

import io.jangada.api.NodeStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Majority;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides which nodes a simulated group needs for progress. */
final class Quorums {
    private final SimWorld world;
    private final List<SimNode> nodes;

    Quorums(SimWorld world, List<SimNode> nodes) {
        this.world = world;
        this.nodes = nodes;
    }

    /**
     * Returns the latest committed membership, and the uncommitted ones that running nodes use (§6). An older
     * membership does not count: each majority has a node with the committed one.
     */
    List<Membership> inForce() {
        MembershipAt committed = world.checks().membership();
        List<Membership> all = new ArrayList<>(List.of(committed.membership()));
        for (SimNode node : nodes) {
            NodeStatus status = node.status();
            if (status != null && status.raft().membership().index() > committed.index()) {
                all.add(status.raft().currentMembership());
            }
        }
        return all;
    }

    /** Returns whether the nodes with this property are a majority of each membership in force. */
    boolean isMajority(Predicate<SimNode> property) {
        Set<NodeId> ids = nodes.stream().filter(property).map(SimNode::id).collect(Collectors.toSet());
        return inForce().stream().allMatch(membership -> Majority.of(membership, ids));
    }

    /** Returns the nodes that are members of the latest committed membership. */
    List<SimNode> members() {
        Membership membership = world.checks().currentMembership();
        return nodes.stream().filter(node -> membership.isMember(node.id())).toList();
    }

    /** Returns whether this node has its data: it was never wiped, and it has repaired all damage to its disk. */
    boolean isHealthy(SimNode node) {
        return !node.isWiped() && !world.damagedNodes().isDamaged(node.id()) && !lacksNeededEntries(node);
    }

    /**
     * A damaged witness skips the entries that it has lost, although a full voter may still need them (decisions.md).
     */
    private boolean lacksNeededEntries(SimNode node) {
        long skipped = node.isWitness() ? world.damagedNodes().baseAtRepair(node.id()) : 0;
        Membership membership = world.checks().currentMembership();
        return skipped > 0
                && members().stream()
                        .anyMatch(other ->
                                membership.isVoter(other.id()) && world.checks().lastDurable(other.id()) < skipped);
    }
}
