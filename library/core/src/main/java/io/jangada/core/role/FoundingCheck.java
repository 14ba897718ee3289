package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.membership.FoundingRule;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies the {@link FoundingRule} to a node with an empty log and an initial membership. The node asks the other first
 * members what they know:
 *
 * <ul>
 *   <li>Until all have answered that they are empty, it does not stand, and votes only for candidates with entries. The
 *       group may need the vote of a first member that has received no entry yet.
 *   <li>If the group of a peer rejects this node, the node neither votes nor stands. This also holds for a peer that is
 *       not a first member: the group may have grown from this node alone.
 * </ul>
 *
 * A node that has only an initial state also waits and can be rejected, because an erased member loads that state
 * again. A folder that an operator has restored for a new epoch needs only a majority (decisions.md).
 *
 * <p>The check ends with the first entry, and is off without an incarnation. It is also off if damage has emptied the
 * log: such a node votes as if it still had its entries (decisions.md), and a peer that lags behind its addition would
 * reject it.
 */
final class FoundingCheck {
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private enum Answer {
        NO_GROUP,
        GROUP_EXISTS,
        /** The address of the peer belongs to a group with other ids: a restored group, or an unrelated one. */
        OTHER_GROUP,
        REJECTED
    }

    private final Context context;
    private final long startNanos;
    private final SortedMap<NodeId, Answer> answers = new TreeMap<>();

    /**
     * True once the rule has held in this run. No earlier folder of this node can then have a vote or an entry that
     * still counts, so plain Raft is safe, and a leader that fails before its first commit blocks no election.
     */
    private boolean allWereEmpty;

    /** The time of the next query to each peer. A peer without one is asked as soon as it is not absent. */
    private final Map<NodeId, Long> queryAtNanos = new TreeMap<>();

    private Set<NodeId> absent = Set.of();
    private long delayedUntilNanos;

    FoundingCheck(Context context) {
        this.context = context;
        this.startNanos = context.now();
        this.delayedUntilNanos = startNanos;
    }

    private boolean applies() {
        return context.log.lastIndex() == context.log.snapshotIndex()
                && (context.log.lastIndex() == 0 || hasOnlyInitialState())
                && !context.damage.lacksAcknowledged()
                && context.config.options().incarnation() != 0
                && !context.membership().isNone();
    }

    private boolean hasOnlyInitialState() {
        return context.memberships.latest().index() == 0 && context.membership().isMember(context.self());
    }

    /** Returns a peer whose group rejects this node, or {@link NodeId#NONE}. */
    NodeId rejectedBy() {
        if (applies()) {
            for (Map.Entry<NodeId, Answer> answer : answers.entrySet()) {
                if (answer.getValue() == Answer.REJECTED || answer.getValue() == Answer.OTHER_GROUP) {
                    return answer.getKey();
                }
            }
        }
        return NodeId.NONE;
    }

    /** Returns the first members that keep this node from founding its group, each with the reason. */
    Map<NodeId, String> obstacles() {
        return isCleared() ? Map.of() : FoundingRule.obstacles(context.others(), this::latestAnswerOf);
    }

    /** A list of members stores the incarnations in the initial membership after it has applied the rule. */
    private boolean isCleared() {
        return allWereEmpty
                || !applies()
                || context.others().isEmpty()
                || context.membership().infoOf(context.self()).incarnation()
                        == context.config.options().incarnation();
    }

    private FoundingRule.Answer latestAnswerOf(NodeId peer) {
        Answer answer = answers.get(peer);
        if (answer == null) {
            return FoundingRule.Answer.NONE;
        }
        // A peer also reports a mere initial state as a group. Its notice shows whether it has entries too.
        boolean startsAlike = answer == Answer.GROUP_EXISTS
                && context.log.lastIndex() > 0
                && !(context.membership().isVoter(peer) && context.histories.hasEntries(peer));
        return answer == Answer.NO_GROUP || startsAlike ? FoundingRule.Answer.EMPTY : FoundingRule.Answer.DATA;
    }

    /** Returns whether this node may start or continue an election. */
    boolean mayStand() {
        // If damage has emptied the log, only other empty nodes could elect this node.
        boolean emptied = context.log.lastIndex() == 0 && context.damage.lacksAcknowledged();
        return !emptied && !isDelayed() && maySupport(context.log.lastIndex());
    }

    /** Returns the time at which a node that may not stand tries again. */
    long retryAtNanos() {
        return isDelayed() ? delayedUntilNanos : context.now() + context.timer.preVoteRetryNanos();
    }

    private boolean isDelayed() {
        return applies() && context.now() - delayedUntilNanos < 0;
    }

    /** Returns whether this node may vote for a candidate whose log ends with this index. */
    private boolean maySupport(long lastLogIndex) {
        if (!applies()) {
            return true;
        }
        boolean founds = lastLogIndex <= context.log.lastIndex();
        boolean mayFound = isCleared() && !answers.containsValue(Answer.OTHER_GROUP);
        return (mayFound || !founds) && !answers.containsValue(Answer.REJECTED);
    }

    /** Handles a query or a report, or drops a request for a vote. Returns false for all other messages. */
    boolean receive(Message message) {
        if (message instanceof FoundingQuery) {
            context.out().send(new FoundingReport(context.self(), message.from(), judge(message.from())));
            if (applies() && absent.contains(message.from()) && !answers.containsKey(message.from())) {
                // The peer has just started, and its host has not reported that yet.
                ask(message.from());
            }
            return true;
        }
        if (message instanceof FoundingReport report) {
            record(report.from(), answerOf(report.finding()));
            queryAtNanos.computeIfPresent(report.from(), (peer, atNanos) -> context.now() + INTERVAL_NANOS);
            return true;
        }
        return (message instanceof PreVoteRequest preVote && !maySupport(preVote.lastLogIndex()))
                || (message instanceof VoteRequest vote && !maySupport(vote.lastLogIndex()));
    }

    void observe(Event event) {
        if (!applies()) {
            return;
        }
        if (event instanceof Event.DelayFounding delay) {
            delayedUntilNanos = delay.untilNanos();
        } else if (event instanceof Event.PeerRefused refused) {
            if (refused.disowned()) {
                answers.put(refused.peer(), Answer.REJECTED);
            } else if (context.log.lastIndex() == 0) {
                // A restored group only waits, because a member of the lost one may still have the address.
                record(refused.peer(), Answer.OTHER_GROUP);
            }
        } else if (event instanceof Event.PeerKnowsGroup report && !isAsked(report.peer())) {
            // The peer has accepted a connection since its refusal.
            answers.remove(report.peer());
        } else if (event instanceof Event.PeerConnected connected && isAsked(connected.peer())) {
            ask(connected.peer());
        }
    }

    private boolean isAsked(NodeId peer) {
        return applies() && context.membership().isMember(peer);
    }

    private void record(NodeId peer, Answer answer) {
        if (isAsked(peer)) {
            answers.put(peer, answer);
            allWereEmpty = obstacles().isEmpty() || isRestoredMajority();
        }
    }

    /**
     * Returns whether a majority has only a state that an operator has restored. A node that loads its initial state
     * automatically has an identity for its group from the start.
     */
    private boolean isRestoredMajority() {
        return context.log.lastIndex() > 0
                && context.membership().identity() == 0
                && context.termAwaitsEpoch()
                && Quorum.isMajority(
                        context.membership(),
                        node -> node.equals(context.self()) || latestAnswerOf(node) == FoundingRule.Answer.EMPTY);
    }

    /** See {@link io.jangada.core.protocol.Raft#setAbsent}. */
    void setAbsent(Set<NodeId> nodes) {
        absent = nodes;
    }

    /** Returns whether this node cannot found its group before another member starts. */
    boolean isAlone() {
        return !absent.isEmpty()
                && answers.isEmpty()
                && applies()
                && !context.isOnlyVoter()
                && absent.containsAll(context.others());
    }

    /** Asks the peers whose query is due. */
    void endStep() {
        if (applies()) {
            for (NodeId peer : context.others()) {
                if (!absent.contains(peer) && context.now() - queryAtNanos.getOrDefault(peer, startNanos) >= 0) {
                    ask(peer);
                }
            }
        } else if (!queryAtNanos.isEmpty() && context.log.commitIndex() > context.log.snapshotIndex()) {
            List.of(answers, queryAtNanos).forEach(Map::clear);
        }
    }

    private void ask(NodeId peer) {
        context.out().send(new FoundingQuery(context.self(), peer));
        boolean soon = !isCleared() && !answers.containsKey(peer);
        queryAtNanos.put(
                peer, context.now() + (soon ? context.config.timing().electionTimeoutMinNanos() / 4 : INTERVAL_NANOS));
    }

    /** Returns the time of the next query, or {@code otherNanos} if that is earlier. */
    long deadlineNanos(long otherNanos) {
        long nanos = otherNanos;
        if (applies()) {
            for (NodeId peer : context.others()) {
                nanos = absent.contains(peer) ? nanos : Math.min(nanos, queryAtNanos.getOrDefault(peer, startNanos));
            }
        }
        return nanos;
    }

    private static Answer answerOf(Finding finding) {
        return switch (finding) {
            case NO_GROUP -> Answer.NO_GROUP;
            case GROUP_EXISTS -> Answer.GROUP_EXISTS;
            case REJECTED -> Answer.REJECTED;
        };
    }

    /**
     * After a restart, committed entries can look uncommitted, so each entry counts. The exception is a learner: it
     * cannot lead, so an entry that only it has received would block all elections.
     */
    private Finding judge(NodeId node) {
        MembershipAt latest = context.memberships.latest();
        Membership members = latest.membership();
        long commitIndex = context.log.commitIndex();
        boolean lacksNode = !members.isNone() && !members.isMember(node);
        if (context.incarnations.isWrong(members, node)
                || (lacksNode && commitIndex > 0 && latest.index() <= commitIndex)) {
            return Finding.REJECTED;
        }
        boolean mayLead = members.isVoter(context.self());
        boolean hasEntries = context.log.lastIndex() > 0 || context.damage.lacksAcknowledged();
        boolean exists = commitIndex > 0 || (lacksNode && latest.index() > 0) || (mayLead && hasEntries);
        return exists ? Finding.GROUP_EXISTS : Finding.NO_GROUP;
    }
}
