package io.jangada.testkit.sim.driver;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Generates random membership changes. Most are valid for the membership that a node knows; some must be rejected. */
final class MembershipChangeGenerator {
    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimRandom chance;
    private int addresses;

    MembershipChangeGenerator(SimWorld world, List<SimNode> nodes, SimRandom chance) {
        this.world = world;
        this.nodes = nodes;
        this.chance = chance;
    }

    /** Returns a change to request from this node; null if the node has no membership or cannot express it. */
    @Nullable
    MembershipChange change(SimNode at) {
        Membership membership = at.knownMembership();
        if (membership.isNone()) {
            return null;
        }
        Map<NodeId, MembershipStep> steps = new LinkedHashMap<>();
        for (long left = chance.between(1, chance.chance(0.7) ? 1 : 3); left > 0; left--) {
            MembershipStep step = step(membership);
            boolean clash = steps.values().stream().anyMatch(other -> overlap(other, step));
            if (!clash) {
                steps.put(step.node(), step);
            }
        }
        MembershipChange change = MembershipChange.of(steps.values().toArray(new MembershipStep[0]));
        if (chance.chance(0.4)) {
            long present = world.checks().membership().index();
            change = change.ifAt(chance.chance(0.85) ? present : present + 1);
        }
        // A forced change skips the check of the entries that a witness has deleted.
        boolean mayForce = nodes.stream().noneMatch(SimNode::isWitness);
        return mayForce && chance.chance(0.1) ? change.forced() : change;
    }

    private static boolean overlap(MembershipStep one, MembershipStep other) {
        return nodesOf(one).stream().anyMatch(nodesOf(other)::contains);
    }

    private static List<NodeId> nodesOf(MembershipStep step) {
        return step instanceof MembershipStep.Replace replace
                ? List.of(replace.node(), replace.leaving())
                : List.of(step.node());
    }

    private MembershipStep step(Membership membership) {
        List<NodeId> lost = nodes.stream()
                .filter(node -> node.isWiped() && membership.isMember(node.id()))
                .map(SimNode::id)
                .toList();
        List<NodeId> outside = outside(membership);
        if (!lost.isEmpty()) {
            // After another change, the group may depend on the lost member, so it is removed or replaced first.
            return outside.isEmpty()
                            || chance.chance(0.5)
                            || !membership.voters().contains(lost.get(0))
                    ? new MembershipStep.Remove(lost.get(0))
                    : replacing(chance.pick(outside), lost.get(0));
        }
        if (!membership.learners().isEmpty() && chance.chance(0.3)) {
            return ofLearner(chance.pick(membership.learners()));
        }
        if (!outside.isEmpty() && chance.chance(0.55)) {
            return joining(chance.pick(outside), membership);
        }
        return ofVoter(chance.pick(membership.voters()));
    }

    /** Returns the nodes that may join. A node that has lost its data must never use its old ID again. */
    private List<NodeId> outside(Membership membership) {
        List<NodeId> outside = new ArrayList<>();
        for (SimNode node : nodes) {
            if (!node.isWiped() && !membership.isMember(node.id())) {
                outside.add(node.id());
            }
        }
        return outside;
    }

    private MembershipStep joining(NodeId node, Membership membership) {
        for (SimNode machine : nodes) {
            if (machine.id().equals(node) && machine.isRetired()) {
                machine.start();
            }
        }
        double kind = chance.unit();
        if (kind < 0.35) {
            return new MembershipStep.AddLearner(node, info(node));
        }
        return kind < 0.7
                ? new MembershipStep.AddVoter(node, info(node))
                : replacing(node, chance.pick(membership.voters()));
    }

    private MembershipStep ofLearner(NodeId learner) {
        double kind = chance.unit();
        if (kind < 0.5) {
            return new MembershipStep.Promote(learner);
        }
        return kind < 0.8 ? new MembershipStep.Remove(learner) : new MembershipStep.Describe(learner, info(learner));
    }

    private MembershipStep ofVoter(NodeId voter) {
        double kind = chance.unit();
        if (kind < 0.35) {
            return new MembershipStep.Remove(voter);
        }
        return kind < 0.7 ? new MembershipStep.Demote(voter) : new MembershipStep.Describe(voter, info(voter));
    }

    private MembershipStep replacing(NodeId node, NodeId leaving) {
        return new MembershipStep.Replace(node, info(node), leaving);
    }

    private MemberInfo info(NodeId node) {
        return world.roster().describe(node, newAddress());
    }

    String newAddress() {
        return "address " + ++addresses;
    }
}
