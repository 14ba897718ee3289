package io.jangada.core.membership;

import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying a change to a membership.
 *
 * <p>The next membership is joint if the set of voters changes (§6), by any number of nodes. It is not joint if only
 * learners or the descriptions of members change.
 */
public final class ChangePlan {
    private final SortedSet<NodeId> voters;
    private final SortedSet<NodeId> learners;
    private final SortedMap<NodeId, NodeId> promotions;
    private final SortedMap<NodeId, MemberInfo> info;
    private final Membership before;
    private @Nullable ChangeRefusal refusal;

    private ChangePlan(Membership before) {
        this.before = before;
        this.voters = new TreeSet<>(before.voters());
        this.learners = new TreeSet<>(before.learners());
        this.promotions = new TreeMap<>(before.promotions());
        this.info = new TreeMap<>(before.info());
    }

    /** Applies these steps to a membership that is not joint. */
    public static ChangePlan of(Membership before, List<MembershipStep> steps) {
        ChangePlan plan = new ChangePlan(before);
        for (MembershipStep step : steps) {
            plan.refusal = plan.refusal == null ? plan.apply(step) : plan.refusal;
        }
        if (plan.refusal == null) {
            plan.refusal = plan.check();
        }
        return plan;
    }

    /** Makes these learners voters and removes the voters that they replace. */
    public static ChangePlan promoting(Membership before, List<NodeId> learners) {
        ChangePlan plan = new ChangePlan(before);
        for (NodeId learner : learners) {
            NodeId leaving = before.promotions().getOrDefault(learner, NodeId.NONE);
            plan.learners.remove(learner);
            plan.promotions.remove(learner);
            plan.voters.add(learner);
            plan.voters.remove(leaving);
        }
        plan.refusal = plan.check();
        return plan;
    }

    /**
     * Cancels the promotion of these learners, which did not catch up in time, and that of a witness that must not
     * become a voter without them.
     */
    public static ChangePlan givingUp(Membership before, List<NodeId> learners) {
        ChangePlan plan = new ChangePlan(before);
        plan.promotions.keySet().removeAll(learners);
        if (plan.check() == ChangeRefusal.TOO_MANY_WITNESSES) {
            plan.promotions.keySet().removeIf(node -> before.infoOf(node).isWitness());
        }
        plan.refusal = plan.check();
        return plan;
    }

    /** Returns why the change is rejected, or null. */
    public @Nullable ChangeRefusal refusal() {
        return refusal;
    }

    /** Returns the next membership. Must not be called if the change is rejected. */
    public Membership next() {
        promotions.replaceAll((learner, leaving) -> voters.contains(leaving) ? leaving : NodeId.NONE);
        List<NodeId> target = List.copyOf(voters);
        List<NodeId> outgoing = target.equals(before.voters()) ? List.of() : before.voters();
        SortedMap<NodeId, MemberInfo> kept = new TreeMap<>(info);
        kept.keySet().removeIf(node -> !voters.contains(node) && !learners.contains(node) && !outgoing.contains(node));
        return new Membership(target, List.copyOf(learners), outgoing, promotions, kept, before.identity());
    }

    private @Nullable ChangeRefusal check() {
        if (voters.isEmpty()) {
            return ChangeRefusal.NO_VOTER_LEFT;
        }
        SortedSet<NodeId> afterPromotions = new TreeSet<>(voters);
        afterPromotions.addAll(promotions.keySet());
        afterPromotions.removeAll(promotions.values());
        if (Membership.hasTooManyWitnesses(voters, info) || Membership.hasTooManyWitnesses(afterPromotions, info)) {
            return ChangeRefusal.TOO_MANY_WITNESSES;
        }
        return next().equals(before) ? ChangeRefusal.NOTHING_TO_CHANGE : null;
    }

    private boolean isMember(NodeId node) {
        return voters.contains(node) || learners.contains(node);
    }

    private @Nullable ChangeRefusal apply(MembershipStep step) {
        if (step instanceof MembershipStep.AddLearner add) {
            return isMember(add.node()) ? ChangeRefusal.ALREADY_MEMBER : addLearner(add.node(), add.info());
        } else if (step instanceof MembershipStep.AddVoter add) {
            return addFutureVoter(add.node(), add.info(), NodeId.NONE);
        } else if (step instanceof MembershipStep.Replace replace) {
            return before.voters().contains(replace.leaving())
                    ? addFutureVoter(replace.node(), replace.info(), replace.leaving())
                    : ChangeRefusal.NOT_A_MEMBER;
        } else if (step instanceof MembershipStep.Promote promote) {
            return promote(promote.node());
        } else if (step instanceof MembershipStep.Demote demote) {
            return demote(demote.node());
        } else if (step instanceof MembershipStep.Remove remove) {
            return remove(remove.node());
        } else if (step instanceof MembershipStep.Describe describe) {
            return describe(describe.node(), describe.info());
        }
        throw new IllegalStateException("violated invariant: unknown step " + step);
    }

    private @Nullable ChangeRefusal addLearner(NodeId node, MemberInfo description) {
        learners.add(node);
        info.put(node, description);
        return null;
    }

    /** Adds a learner, unless the node is one already, and marks it for promotion once it has caught up. */
    private @Nullable ChangeRefusal addFutureVoter(NodeId node, MemberInfo description, NodeId leaving) {
        if (voters.contains(node)) {
            return ChangeRefusal.ALREADY_MEMBER;
        }
        if (!learners.contains(node)) {
            addLearner(node, description);
        }
        promotions.put(node, leaving);
        return null;
    }

    /**
     * Makes a learner a voter. A learner that the same change adds must catch up first: if the leader's disk lost the
     * entry of this change, no node would ask the new voter for its copy.
     */
    private @Nullable ChangeRefusal promote(NodeId node) {
        if (learners.contains(node) && !before.isMember(node)) {
            promotions.put(node, NodeId.NONE);
            return null;
        }
        if (!learners.remove(node)) {
            return voters.contains(node) ? ChangeRefusal.NOT_A_LEARNER : ChangeRefusal.NOT_A_MEMBER;
        }
        promotions.remove(node);
        voters.add(node);
        return null;
    }

    private @Nullable ChangeRefusal demote(NodeId node) {
        if (!voters.remove(node)) {
            return learners.contains(node) ? ChangeRefusal.NOT_A_VOTER : ChangeRefusal.NOT_A_MEMBER;
        }
        learners.add(node);
        return null;
    }

    private @Nullable ChangeRefusal remove(NodeId node) {
        if (!isMember(node)) {
            return ChangeRefusal.NOT_A_MEMBER;
        }
        voters.remove(node);
        learners.remove(node);
        promotions.remove(node);
        return null;
    }

    private @Nullable ChangeRefusal describe(NodeId node, MemberInfo description) {
        if (!isMember(node)) {
            return ChangeRefusal.NOT_A_MEMBER;
        }
        if (description.isWitness() != before.infoOf(node).isWitness()) {
            return ChangeRefusal.WITNESS_IS_PERMANENT;
        }
        long incarnation = before.infoOf(node).incarnation();
        info.put(node, description.withIncarnation(incarnation));
        return null;
    }
}
