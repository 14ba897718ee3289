package io.jangada.core.role;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RemovalReport.Source;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.repair.LogDamage;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides whether this node was removed from its group.
 *
 * <p>A committed membership without this node is no proof: a node that catches up also receives the memberships from
 * before its addition, and these can even add and remove its id. A node is removed if it knows no leader and has one of
 * two proofs:
 *
 * <ol>
 *   <li>It saw its removal. The leader that appended the membership was replicating to this node before it committed
 *       that entry, so the entry is not older than the addition of this node.
 *   <li>A member reports a committed membership that lacks this node and is later than its committed addition. Leaders
 *       send nothing to former members, so a node without a leader asks for this once per second.
 * </ol>
 *
 * <p>On hosts, shared heartbeats keep a follower with its leader even if it has missed its removal. So a leader that
 * still has {@linkplain #contact contact} with a former member sends it a report, and that node then asks.
 *
 * <p>If all members that this node knows have left too, their hosts name later ones in a {@link MovedNotice}. The node
 * asks those as well.
 *
 * <p>{@link RemovalQuery} and {@link RemovalReport} change no term, vote or entry.
 */
final class RemovalCheck {
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private static final int MAX_SUCCESSORS = 64;

    private final Context context;
    private final Transitions transitions;
    private final TermGate gate;

    /** The term of the latest append from a leader. */
    private long appendTerm;
    /** The commit index in the first append of that term. */
    private long firstLeaderCommit;

    private long highestLeaderCommit;
    /** The index of the membership with which this node saw its removal; -1 if there is none. */
    private long seenIndex = -1;

    private boolean confirmed;
    private boolean asking;
    private long nextQueryNanos;

    /** The former members that still follow this leader. */
    private final Set<NodeId> unaware = new TreeSet<>();

    private long reportAtNanos;

    /** The addresses of nodes that have joined the group after the latest membership of this one. */
    private final SortedMap<NodeId, MemberInfo> successors = new TreeMap<>();

    RemovalCheck(Context context, Transitions transitions, TermGate gate) {
        this.context = context;
        this.transitions = transitions;
        this.gate = gate;
    }

    boolean isRemoved() {
        return !hasLeader() && (confirmed || sawRemoval());
    }

    private boolean hasLeader() {
        return !transitions.role().leader().isNone();
    }

    /** Committed entries that this node lacks may have added it again. */
    private boolean sawRemoval() {
        return seenIndex == context.memberships.latest().index() && highestLeaderCommit <= context.log.commitIndex();
    }

    /** Handles a query or a report. Returns false for all other messages. */
    boolean receive(Message message) {
        if (message instanceof RemovalQuery) {
            answer(message.from());
            return true;
        }
        if (message instanceof RemovalReport report) {
            confirmed |= asking && isInSameGroup(report.from()) && isAfterAddition(report);
            if (report.term() == context.term()) {
                transitions.role().stopFollowing(report.from());
            }
            return true;
        }
        return false;
    }

    /** Records the members in a notice, if this node has no leader. Returns false for all other messages. */
    boolean receiveFromHost(Message message) {
        if (!(message instanceof MovedNotice notice)) {
            return false;
        }
        Membership own = context.membership();
        if (!hasLeader()
                && own.identity() != 0
                && own.identity() == notice.members().identity()) {
            for (NodeId node : notice.members().members()) {
                boolean isNew = !own.isMember(node) && !node.equals(context.self()) && !successors.containsKey(node);
                if (isNew && successors.size() < MAX_SUCCESSORS) {
                    successors.put(
                            node, MemberInfo.at(notice.members().infoOf(node).address()));
                    context.out().membership(context.memberships.latest());
                }
            }
        }
        return true;
    }

    /** Returns a membership with the nodes that this one asks in addition, so that the transport connects to them. */
    Membership addSuccessorsTo(Membership members) {
        return successors.isEmpty() || members.isNone()
                ? members
                : LogDamage.withLearners(members, Membership.ofVoters(successors));
    }

    /** Records that a node that is not a member has the same term and leader as this node. */
    void contact(NodeId node, long atNanos) {
        if (transitions.role() instanceof Leader) {
            // Most removed nodes learn of their removal from the log within this time.
            reportAtNanos = unaware.isEmpty() ? atNanos + INTERVAL_NANOS : reportAtNanos;
            unaware.add(node);
        }
    }

    /** Returns whether a report waits for a later step. */
    boolean hasReports() {
        return !unaware.isEmpty();
    }

    /** Records a message of the current term after the role has handled it. */
    void observe(Message message) {
        if (message instanceof AppendRequest append
                && append.from().equals(transitions.role().leader())) {
            highestLeaderCommit = Math.max(highestLeaderCommit, append.leaderCommit());
            if (appendTerm != context.term()) {
                appendTerm = context.term();
                firstLeaderCommit = append.leaderCommit();
            }
        }
    }

    /** Looks for a removal in the log, and asks the members if that is due. */
    void endStep() {
        if (hasReports() && context.now() - reportAtNanos >= 0) {
            unaware.forEach(this::answer);
            unaware.clear();
        }
        if (hasLeader()) {
            confirmed = false;
            asking = false;
            if (!successors.isEmpty()) {
                successors.clear();
                context.out().membership(context.memberships.latest());
            }
            MembershipAt latest = context.memberships.latest();
            if (isCommittedWithout(context.self()) && wasPresentAtCommit(latest.index())) {
                seenIndex = latest.index();
            }
        } else if (isRemoved() || !hasPeerInSameGroup()) {
            asking = false;
        } else if (!asking || context.now() - nextQueryNanos >= 0) {
            if (asking) {
                ask();
            }
            asking = true;
            nextQueryNanos = context.now() + INTERVAL_NANOS;
        }
    }

    /** Returns the time of the next query, or {@code otherNanos} if that is earlier. */
    long deadlineNanos(long otherNanos) {
        return asking && nextQueryNanos - otherNanos < 0 ? nextQueryNanos : otherNanos;
    }

    /** Returns whether the latest membership is committed and lacks this node. */
    private boolean isCommittedWithout(NodeId node) {
        MembershipAt latest = context.memberships.latest();
        return latest.index() <= context.log.commitIndex()
                && !latest.membership().isMember(node)
                && !latest.membership().isNone();
    }

    /** The commit index of a new leader can be outdated, so it dates only the entries of that leader's term. */
    private boolean wasPresentAtCommit(long index) {
        return transitions.role() instanceof Leader
                || (appendTerm == context.term()
                        && index > Math.max(firstLeaderCommit, context.log.baseIndex())
                        && context.log.termAt(index) == appendTerm);
    }

    private boolean hasPeerInSameGroup() {
        for (NodeId member : context.membership().members()) {
            if (!member.equals(context.self()) && isInSameGroup(member)) {
                return true;
            }
        }
        return false;
    }

    private boolean isInSameGroup(NodeId node) {
        return context.incarnations.isInGroup(addSuccessorsTo(context.membership()), node);
    }

    private void ask() {
        for (NodeId member : addSuccessorsTo(context.membership()).members()) {
            if (!member.equals(context.self()) && isInSameGroup(member)) {
                context.out().send(new RemovalQuery(context.self(), member));
            }
        }
    }

    private void answer(NodeId node) {
        if (isCommittedWithout(node)) {
            Source source = Source.NON_LEADER;
            if (transitions.role() instanceof Leader) {
                source = lastCommittedWith(node) >= 0 ? Source.LEADER_OF_FORMER_MEMBER : Source.LEADER;
            }
            long index = context.memberships.latest().index();
            context.sendAfterTerm(new RemovalReport(context.self(), node, context.term(), index, source));
        }
    }

    private boolean isAfterAddition(RemovalReport report) {
        MembershipAt own = context.memberships.latest();
        if (!own.membership().isMember(context.self())) {
            own = context.memberships.at(own.index() - 1);
        }
        boolean fromLeader = report.source() != Source.NON_LEADER && !gate.isOutdated(report);
        // A node that has lost its snapshot has its settings at index 0, or its latest membership at the index of an
        // older snapshot. Neither index dates the addition.
        if (own.index() > 0 && !context.damage.lacksAcknowledged() && hasThisFolder(own)) {
            // A later leader may have replaced the entries of this node, so its memberships can have lower indexes.
            return report.membershipIndex() > own.index()
                    || (fromLeader && report.term() > context.log.last().term());
        }
        // This node may still lack the entry that adds it. Only a current leader certainly has that entry.
        // If the entry was lost with its leader, the node waits for the next attempt. Index 0 is from its settings.
        return fromLeader
                && (report.source() == Source.LEADER_OF_FORMER_MEMBER || lastCommittedWith(context.self()) > 0);
    }

    private long lastCommittedWith(NodeId node) {
        return context.memberships.lastCommittedWith(node, context.log.commitIndex());
    }

    /** The id alone proves nothing: it can be from the settings, or from an addition before this node existed. */
    private boolean hasThisFolder(MembershipAt at) {
        long incarnation = context.config.options().incarnation();
        return incarnation != 0 && at.membership().infoOf(context.self()).incarnation() == incarnation;
    }
}
