package io.jangada.core.model;

/** One step of a {@link MembershipChange}. */
public sealed interface MembershipStep {
    /** Returns the member that this step changes. */
    NodeId node();

    /** Adds a member without a vote. */
    record AddLearner(NodeId node, MemberInfo info) implements MembershipStep {}

    /**
     * Adds a voter. It starts as a learner, and the leader promotes it when it has caught up. If that takes more than a
     * number of rounds (thesis §4.2.1), it stays a learner.
     */
    record AddVoter(NodeId node, MemberInfo info) implements MembershipStep {}

    /** Adds a voter like {@link AddVoter} and removes {@code leaving} when the new one becomes a voter. */
    record Replace(NodeId node, MemberInfo info, NodeId leaving) implements MembershipStep {}

    /**
     * Makes a learner a voter. Rejected if it lags too far behind the leader. If the same change adds the learner, it
     * becomes a voter when it has caught up, like with {@link AddVoter}.
     */
    record Promote(NodeId node) implements MembershipStep {}

    /** Makes a voter a learner. */
    record Demote(NodeId node) implements MembershipStep {}

    /** Removes a member. */
    record Remove(NodeId node) implements MembershipStep {}

    /** Changes the address and priority of a member. Its incarnation stays as it is. */
    record Describe(NodeId node, MemberInfo info) implements MembershipStep {}
}
