package io.jangada.core.membership;

import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.message.HistoryNotice.Stage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.function.LongFunction;

/**
 * The evidence that a log belongs to one group, and the rule that compares two logs.
 *
 * <p>The best evidence is the identity. But a group has none while a first member has never connected. The incarnations
 * in its membership then identify it.
 */
public record Lineage(Stage stage, MembershipAt latest) {
    /** Returns the lineage of a log. The function returns the membership in force at an index. */
    public static Lineage of(LongFunction<MembershipAt> at, long snapshotIndex, long commitIndex, long lastIndex) {
        MembershipAt latest = at.apply(Long.MAX_VALUE);
        MembershipAt first = at.apply(0);
        // A leader appends a membership only after the previous one is committed.
        MembershipAt committed = at.apply(Math.max(commitIndex, latest.index() - 1));
        long identity = latest.membership().identity();
        if (lastIndex == 0) {
            return new Lineage(Stage.EMPTY, latest);
        } else if (identity == 0 || committed.membership().identity() == 0) {
            return new Lineage(Stage.STARTED, latest);
        }
        boolean seeded =
                snapshotIndex > 0 && first.index() == 0 && first.membership().identity() == identity;
        return new Lineage(seeded ? Stage.SEEDED : Stage.IDENTIFIED, latest);
    }

    public Membership members() {
        return latest.membership();
    }

    public long identity() {
        return members().identity();
    }

    public boolean isEmpty() {
        return stage == Stage.EMPTY;
    }

    public boolean hasCommittedIdentity() {
        return stage == Stage.IDENTIFIED || stage == Stage.SEEDED;
    }

    /** Returns whether this log has an identity or the incarnations of a majority, which overlaps any other one. */
    public boolean hasEvidence() {
        return !isEmpty() && (identity() != 0 || knowsMajority());
    }

    private boolean knowsMajority() {
        return Quorum.isMajority(members(), node -> folderOf(node) != 0);
    }

    /** Returns whether the other log can continue this one. A voter never loses its incarnation. */
    private boolean mayPrecede(Lineage other) {
        boolean possible = latest.index() < other.latest.index();
        for (NodeId voter : other.members().voters()) {
            possible &= folderOf(voter) == 0 || other.members().infoOf(voter).incarnation() != 0;
        }
        return possible;
    }

    /** Compares only the identities, committed or not. So it shows a recovery before {@link #relationTo} does. */
    public GroupRelation byIdentity(Lineage other) {
        return GroupRelation.between(identity(), other.identity());
    }

    /** Returns the relation of the other log's group to this one, as far as the logs prove it. */
    public GroupRelation relationTo(Lineage other) {
        if (isEmpty() || other.isEmpty()) {
            return GroupRelation.UNKNOWN;
        }
        boolean shares = false;
        boolean contradicts = false;
        for (NodeId node : members().members()) {
            if (folderOf(node) != 0 && other.folderOf(node) != 0) {
                boolean equal = folderOf(node) == other.folderOf(node);
                shares |= equal;
                contradicts |=
                        !equal && members().isVoter(node) && other.members().isVoter(node);
            }
        }
        if (identity() != 0 && identity() == other.identity()) {
            // Two starts from one backup have one identity. In a later membership, an id can have a new folder.
            if (contradicts && latest.index() == other.latest.index()) {
                return GroupRelation.OTHER;
            }
            boolean disjoint = !shares && knowsMajority() && other.knowsMajority();
            return disjoint && !mayPrecede(other) ? GroupRelation.UNKNOWN : GroupRelation.SAME;
        } else if (contradicts
                || stage == Stage.SEEDED
                || other.stage == Stage.SEEDED
                || (hasFinalIdentity() && other.hasFinalIdentity())
                || (!shares && hasEvidence() && other.hasEvidence())) {
            return byIdentity(other).isRecovery() ? byIdentity(other) : GroupRelation.OTHER;
        }
        return shares ? GroupRelation.SAME : GroupRelation.UNKNOWN;
    }

    /** All leaders of the same first folders compute the same identity, so that of the first entry is final. */
    private boolean hasFinalIdentity() {
        return hasCommittedIdentity() || (identity() != 0 && latest.index() == 1);
    }

    /**
     * Returns whether the group of the other log has added the node with this log, which has not reached that entry.
     * The earlier entries can be from before a change of all members, or of the identity.
     */
    public boolean precedesAddition(NodeId node, long incarnation, Lineage other) {
        boolean namesEarlierReplica =
                ReplicaIncarnation.generationOf(members().infoOf(node).incarnation())
                        < ReplicaIncarnation.generationOf(incarnation);
        return (!members().isMember(node) || namesEarlierReplica)
                && other.members().infoOf(node).incarnation() == incarnation;
    }

    /** Returns whether the other log is from a recovery of this group that has kept the node with this log. */
    public boolean continuesIn(NodeId node, long incarnation, Lineage other) {
        return byIdentity(other) == GroupRelation.SUCCESSOR
                && other.members().infoOf(node).incarnation() == incarnation;
    }

    /**
     * Returns whether the other log can be of this group after changes that have left no common evidence. Either that
     * group knows the folder of the node, or this one does not. So the node never leaves a group that has recorded it
     * for one that has not.
     */
    public boolean mayLagBehind(NodeId node, long incarnation, Lineage other) {
        return stage == Stage.STARTED
                && other.stage != Stage.SEEDED
                && latest.index() < other.latest.index()
                && other.members().isMember(node)
                && (members().infoOf(node).incarnation() != incarnation
                        || other.members().infoOf(node).incarnation() == incarnation);
    }

    private long folderOf(NodeId node) {
        long incarnation = members().infoOf(node).incarnation();
        return ReplicaIncarnation.hasReturned(incarnation) ? 0 : incarnation;
    }
}
