package io.jangada.testkit.check;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks membership changes by joint consensus (§6):
 *
 * <ul>
 *   <li>Each committed membership may follow the previous one.
 *   <li>A new voter was a learner before, so that it could catch up. At most one voter is a witness.
 *   <li>A leader has at most one uncommitted membership.
 *   <li>A node uses the membership that is committed at that index.
 *   <li>A new leader is a voter, unless the voters may need its log, and has the votes of a majority of its membership.
 *   <li>Candidates request votes from members only.
 *   <li>The identity of the group never changes.
 *   <li>A node reports its removal only after a committed membership has removed it.
 * </ul>
 */
public final class MembershipSafety {
    private static final String PROMISE = "MembershipSafety";

    private record Position(long index, long term) {}

    /** A request to a node for its pre-vote, with the end of the candidate's log. */
    private record PreVote(NodeId voter, long index, long term) {
        boolean divergesFrom(LogMirror log) {
            if (index < log.base()) {
                return term > log.writtenTerm(log.base());
            }
            return index > log.lastWritten() || term != log.writtenTerm(index);
        }
    }

    private final Map<Position, Membership> contents = new HashMap<>();
    private final TreeMap<Long, Membership> committed = new TreeMap<>();
    private final Map<NodeId, RaftStatus> shown = new HashMap<>();
    private final List<VoteRequest> asked = new ArrayList<>();
    private final Set<PreVote> preVotes = new HashSet<>();
    private long jointEntries;

    /** Creates a checker for a group whose first nodes start with this membership at index 0. */
    public MembershipSafety(Membership initial) {
        committed.put(0L, initial);
    }

    /** Records an entry that a node writes. */
    public void written(Entry entry) {
        if (entry.type() == EntryType.MEMBERSHIP) {
            contents.putIfAbsent(new Position(entry.index(), entry.term()), MembershipCodec.decode(entry.payload()));
        }
    }

    /** Records that the entry with this index and term is committed. */
    public void committed(long index, long term) {
        Membership next = contents.get(new Position(index, term));
        if (next == null) {
            return;
        }
        Membership before = committed.lastEntry().getValue();
        if (!follows(before, next)) {
            throw new SafetyViolation(
                    PROMISE, "membership " + next + " of entry " + index + " may not follow " + before);
        }
        committed.put(index, next);
        jointEntries += next.isJoint() ? 1 : 0;
    }

    private static boolean follows(Membership before, Membership next) {
        if (before.identity() != 0 && before.identity() != next.identity()) {
            return false;
        }
        long witnesses = next.voters().stream()
                .filter(voter -> next.infoOf(voter).isWitness())
                .count();
        if (witnesses > 1 || !before.members().containsAll(next.voters())) {
            return false;
        }
        if (before.isJoint()) {
            return next.voters().equals(before.voters())
                    && (next.outgoing().isEmpty() || next.outgoing().equals(before.outgoing()));
        }
        return next.isJoint()
                ? next.outgoing().equals(before.voters())
                : next.voters().equals(before.voters());
    }

    /** Checks a node that reports its removal. It may have been added again without knowing that. */
    void reportsRemoval(NodeId node) {
        boolean wasMember = false;
        for (Membership membership : committed.values()) {
            if (wasMember && !membership.isMember(node)) {
                return;
            }
            wasMember = membership.isMember(node);
        }
        throw new SafetyViolation(
                PROMISE, "node " + node + " reports its removal, but no committed membership has removed it");
    }

    /** Records a restart of a node. */
    public void started(NodeId node) {
        shown.remove(node);
    }

    /**
     * Records a vote request. It is checked at the sender's next status report, if the sender is still a candidate of
     * that term. A request may wait for the disk until its sender follows another node; then it is as harmless as a
     * delayed one.
     */
    public void asks(VoteRequest request) {
        asked.add(request);
    }

    /** Records a request for a pre-vote. It can arrive at any later time. */
    void asksForPreVote(PreVoteRequest request) {
        if (request.lastLogIndex() > 0) {
            preVotes.add(new PreVote(request.to(), request.lastLogIndex(), request.lastLogTerm()));
        }
    }

    /**
     * Records a status report.
     *
     * @return the memberships that the node has used since its previous report, the current one first
     */
    public List<Membership> observed(RaftStatus status) {
        RaftStatus before = shown.put(status.self(), status);
        MembershipAt now = status.membership();
        if (before != null
                && before.leads()
                && status.leads()
                && before.term() == status.term()
                && before.membership().index() < now.index()
                && before.membership().index() > status.commitIndex()) {
            throw new SafetyViolation(
                    PROMISE,
                    "leader " + status.self() + " appends membership " + now + ", but the previous one, "
                            + before.membership() + ", is not committed; the commit index is " + status.commitIndex());
        }
        List<Membership> inForce = before == null || before.membership().equals(now)
                ? List.of(now.membership())
                : List.of(now.membership(), before.currentMembership());
        for (VoteRequest request : asked) {
            boolean stands = status.role() == RoleName.CANDIDATE && status.term() == request.term();
            if (request.from().equals(status.self())
                    && stands
                    && status.damage().isNone()
                    && inForce.stream().noneMatch(each -> each.isMember(request.to()))) {
                throw new SafetyViolation(
                        PROMISE,
                        "node " + request.from() + " requests the vote of " + request.to()
                                + ", which is not a member of " + inForce);
            }
        }
        asked.removeIf(request -> request.from().equals(status.self()));
        return inForce;
    }

    /** Checks the membership in a status report. All entries committed so far must have been recorded before. */
    public void shown(RaftStatus status) {
        MembershipAt now = status.membership();
        Membership known = committed.get(now.index());
        boolean waiting = now.index() == 0 && now.membership().isNone();
        boolean ahead = now.index() > status.commitIndex();
        if (!waiting && !ahead && !now.membership().equals(known)) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + status.self() + " uses membership " + now + ", but the committed one at that index is "
                            + known);
        }
        long latest = committed.floorKey(status.commitIndex());
        if (now.index() < latest) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + status.self() + " uses membership " + now + ", but it has committed "
                            + committed.get(latest) + " at " + latest);
        }
    }

    /** Checks a new leader. {@code votes} are the other nodes that have voted for it. */
    public void elected(RaftStatus leader, Set<NodeId> votes) {
        elected(leader, votes, false);
    }

    /**
     * Checks a new leader with this log. It need not be a voter if a candidate with another history has asked for its
     * vote, because that candidate cannot win while this node has a later log.
     */
    void elected(RaftStatus leader, Set<NodeId> votes, LogMirror log) {
        elected(
                leader,
                votes,
                preVotes.stream().anyMatch(each -> each.voter().equals(leader.self()) && each.divergesFrom(log)));
    }

    private void elected(RaftStatus leader, Set<NodeId> votes, boolean blocksCandidate) {
        Membership membership = leader.currentMembership();
        if (!membership.isVoter(leader.self()) && !isStillNeeded(leader) && !blocksCandidate) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + leader.self() + " leads term " + leader.term() + " but is not a voter of " + membership);
        }
        Set<NodeId> all = new TreeSet<>(votes);
        all.add(leader.self());
        if (!Majority.of(membership, all)) {
            throw new SafetyViolation(
                    PROMISE,
                    "node " + leader.self() + " leads term " + leader.term() + " with the votes of " + votes
                            + ", which are not a majority of " + membership);
        }
    }

    /**
     * Returns whether an uncommitted entry has removed this node's vote. The other voters may need its log to commit
     * that entry (thesis §4.2.2).
     */
    private boolean isStillNeeded(RaftStatus leader) {
        long index = leader.membership().index();
        return index > leader.commitIndex()
                && committedAt(index - 1).membership().isVoter(leader.self());
    }

    /**
     * Checks a membership change that was reported as complete, with this result.
     *
     * @param asked the index of the latest committed membership when the change was requested. Each step must have
     *     taken effect after it, though later changes may have reverted it.
     */
    public void changed(MembershipChange change, MembershipAt result, long asked) {
        if (!result.membership().equals(committed.get(result.index()))
                || result.membership().isJoint()) {
            throw new SafetyViolation(
                    PROMISE,
                    change + " is reported as complete with " + result
                            + ", which is not committed or is a joint membership");
        }
        for (MembershipStep step : change.steps()) {
            boolean done = committed.subMap(asked, false, result.index(), true).values().stream()
                    .anyMatch(after -> isDone(step, after));
            if (!done) {
                throw new SafetyViolation(
                        PROMISE,
                        step + " is reported as complete, but the membership is " + result
                                + ", and the step had no effect since entry " + asked);
            }
        }
    }

    private static boolean isDone(MembershipStep step, Membership after) {
        NodeId node = step.node();
        if (step instanceof MembershipStep.Remove) {
            return !after.isMember(node);
        }
        if (step instanceof MembershipStep.AddLearner || step instanceof MembershipStep.Demote) {
            return after.isLearner(node);
        }
        if (step instanceof MembershipStep.Describe) {
            return after.isMember(node);
        }
        // Another change may have kept the voter that this step replaces.
        return after.isVoter(node);
    }

    /** Returns the membership after the entries up to this index. */
    public MembershipAt committedAt(long index) {
        Map.Entry<Long, Membership> latest = committed.floorEntry(index);
        return new MembershipAt(latest.getKey(), latest.getValue());
    }

    /** Returns the latest committed membership. */
    public MembershipAt latest() {
        return committedAt(Long.MAX_VALUE);
    }

    /** Returns the node's latest status report since its start; null if there is none. */
    public @Nullable RaftStatus shownBy(NodeId node) {
        return shown.get(node);
    }

    /** Returns the number of committed joint memberships. */
    public long jointEntries() {
        return jointEntries;
    }

    /** Returns the number of committed memberships after the first, joint ones included. */
    public long memberships() {
        return committed.size() - 1L;
    }
}
