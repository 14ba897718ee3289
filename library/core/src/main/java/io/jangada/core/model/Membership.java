package io.jangada.core.model;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of a group and their roles (§6).
 *
 * <p>Normally, {@code outgoing} is empty and a majority of {@code voters} decides. During a change (joint consensus),
 * {@code voters} are the new voters and {@code outgoing} the old ones, and a decision needs a majority of each. All
 * lists are sorted by ID.
 *
 * @param voters the voters, or the new voters during a change
 * @param learners the members that receive the log but have no vote. One that is also in {@code outgoing} votes until
 *     the change is finished
 * @param outgoing the old voters during a change, otherwise empty
 * @param promotions the learners that become voters as soon as they have caught up, each with the voter that it
 *     replaces, or {@link NodeId#NONE}
 * @param info the properties of the members; a missing member has {@link MemberInfo#UNKNOWN}
 * @param identity a random number that distinguishes this group from others with the same configuration. It is the sum
 *     of the incarnations of the first members, and only a recovery changes it; 0 while the group has none
 */
public record Membership(
        List<NodeId> voters,
        List<NodeId> learners,
        List<NodeId> outgoing,
        SortedMap<NodeId, NodeId> promotions,
        SortedMap<NodeId, MemberInfo> info,
        long identity) {
    /** The membership of a new node that waits until a leader adds it. */
    public static final Membership NONE = ofVoters(List.of());

    public Membership {
        voters = sorted(voters, "a voter");
        learners = sorted(learners, "a learner");
        outgoing = sorted(outgoing, "an outgoing voter");
        promotions = Collections.unmodifiableSortedMap(new TreeMap<>(promotions));
        info = Collections.unmodifiableSortedMap(new TreeMap<>(info));
        if (voters.isEmpty() && !(learners.isEmpty() && outgoing.isEmpty())) {
            throw new IllegalArgumentException("a group needs at least one voter");
        }
        // Sets, so that a large membership from a malicious peer does not take quadratic time.
        Set<NodeId> known = new HashSet<>(voters);
        for (NodeId learner : learners) {
            if (!known.add(learner)) {
                throw new IllegalArgumentException("node " + learner + " is both a voter and a learner");
            }
        }
        known.addAll(outgoing);
        if (!promotions.isEmpty() && !new HashSet<>(learners).containsAll(promotions.keySet())) {
            throw new IllegalArgumentException(
                    "promotions " + promotions + " contain nodes that are not in the learners " + learners);
        }
        for (NodeId node : info.keySet()) {
            if (!known.contains(node)) {
                throw new IllegalArgumentException("node " + node + " has properties but is not a member");
            }
        }
        if (hasTooManyWitnesses(voters, info)) {
            throw new IllegalArgumentException("too many of the voters " + voters
                    + " are witnesses, which have no state; use at most one, and at least one full member");
        }
    }

    /** Creates a membership without an identity. */
    public Membership(
            List<NodeId> voters,
            List<NodeId> learners,
            List<NodeId> outgoing,
            SortedMap<NodeId, NodeId> promotions,
            SortedMap<NodeId, MemberInfo> info) {
        this(voters, learners, outgoing, promotions, info, 0);
    }

    private static List<NodeId> sorted(Collection<NodeId> nodes, String what) {
        if (nodes.contains(NodeId.NONE)) {
            throw new IllegalArgumentException("node id 0 cannot be " + what);
        }
        return List.copyOf(nodes.size() < 2 ? nodes : new TreeSet<>(nodes));
    }

    public static Membership ofVoters(Collection<NodeId> voters) {
        return new Membership(List.copyOf(voters), List.of(), List.of(), new TreeMap<>(), new TreeMap<>());
    }

    public static Membership ofVoters(NodeId... voters) {
        return ofVoters(List.of(voters));
    }

    /** Returns a membership of these voters with their properties. */
    public static Membership ofVoters(Map<NodeId, MemberInfo> voters) {
        return new Membership(
                List.copyOf(voters.keySet()), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(voters));
    }

    /** Returns whether these voters have several witnesses or only a witness, which no membership allows. */
    public static boolean hasTooManyWitnesses(Collection<NodeId> voters, Map<NodeId, MemberInfo> info) {
        int witnesses = 0;
        for (NodeId voter : voters) {
            witnesses += info.getOrDefault(voter, MemberInfo.UNKNOWN).isWitness() ? 1 : 0;
        }
        return witnesses > (voters.size() > 1 ? 1 : 0);
    }

    /** Returns whether this node has a vote, be it among the new or the old voters. */
    public boolean isVoter(NodeId node) {
        return voters.contains(node) || outgoing.contains(node);
    }

    /** Returns whether this node is a learner without a vote. */
    public boolean isLearner(NodeId node) {
        return learners.contains(node) && !outgoing.contains(node);
    }

    public boolean isMember(NodeId node) {
        return isVoter(node) || learners.contains(node);
    }

    /** Returns whether a change of voters is in progress. */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** Returns whether there are no members, as in {@link #NONE}. */
    public boolean isNone() {
        return voters.isEmpty();
    }

    /** Returns all members, sorted by ID. */
    public List<NodeId> members() {
        if (outgoing.isEmpty() && learners.isEmpty()) {
            return voters;
        }
        TreeSet<NodeId> all = new TreeSet<>(voters);
        all.addAll(outgoing);
        all.addAll(learners);
        return List.copyOf(all);
    }

    public MemberInfo infoOf(NodeId node) {
        return info.getOrDefault(node, MemberInfo.UNKNOWN);
    }

    /** Returns the membership after the change that is in progress. */
    public Membership leaveJoint() {
        SortedMap<NodeId, MemberInfo> kept = new TreeMap<>(info);
        kept.keySet().removeIf(node -> !voters.contains(node) && !learners.contains(node));
        return new Membership(voters, learners, List.of(), promotions, kept, identity);
    }

    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof Membership that
                && voters.equals(that.voters)
                && learners.equals(that.learners)
                && outgoing.equals(that.outgoing)
                && promotions.equals(that.promotions)
                && info.equals(that.info)
                && identity == that.identity;
    }

    @Override
    public int hashCode() {
        return Objects.hash(voters, learners, outgoing, promotions, info, identity);
    }
}
