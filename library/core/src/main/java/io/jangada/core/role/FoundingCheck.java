package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps nodes with empty logs from founding a group that already exists.
 *
 * <p>An erased data folder looks like a new one, so a majority of erased members could elect a leader of a second,
 * empty group. A node with an empty log and an initial membership therefore asks the other initial members what they
 * know:
 *
 * <ul>
 *   <li>While an answer is missing, it neither votes nor stands. This wait is limited, because a majority must be
 *       enough to found a group.
 *   <li>If a peer knows the group, the node does not stand, and votes only for candidates with entries. It may be a
 *       first member that starts late, whose vote the group needs.
 *   <li>If the group of a peer rejects this node, the node neither votes nor stands. This also holds for a peer that is
 *       not an initial member: the group may have grown from this node alone.
 * </ul>
 *
 * A node that has only an initial state also waits and can be rejected, because an erased member loads that state
 * again. The latest answer of each peer counts. The check ends with the first entry, and is off without an incarnation.
 * It is also off if damage has emptied the log: such a node votes as if it still had its entries (decision 0014), and a
 * peer that lags behind its addition would reject it.
 */
final class FoundingCheck {
    private static final long INTERVAL_NANOS = 1_000_000_000;

    /** An answer needs a connection from the peer, and a transport can pause for a second before it connects. */
    private static final long MIN_WAIT_NANOS = 2_000_000_000;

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
    /** The time of the first connection to each peer. The wait for its answer starts again then. */
    private final Map<NodeId, Long> connectedAtNanos = new TreeMap<>();

    /**
     * The reachable members that have an identity for the group, which shows before their answer that it exists. The
     * identity may be uncommitted, so it must not block the others after its node has failed.
     */
    private final Set<NodeId> identified = new TreeSet<>();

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
        boolean exists = !identified.isEmpty()
                || awaitsSurvivor()
                || answers.containsValue(Answer.GROUP_EXISTS)
                || answers.containsValue(Answer.OTHER_GROUP);
        boolean foundsAgain = lastLogIndex == 0 && exists;
        return !foundsAgain && !answers.containsValue(Answer.REJECTED) && !waits();
    }

    /**
     * A restarted peer may not know that its entries are committed, so it gets time to win the election. That time is
     * limited, because the peer can fail or be unable to lead.
     */
    private boolean awaitsSurvivor() {
        for (NodeId peer : context.others()) {
            long waitedNanos = context.now() - connectedAtNanos.getOrDefault(peer, startNanos);
            if (context.term() == 0 && context.histories.hasEntries(peer) && waitedNanos / 5 < waitNanos()) {
                return true;
            }
        }
        return false;
    }

    private long waitNanos() {
        return Math.max(MIN_WAIT_NANOS, 2 * context.config.timing().electionTimeoutMaxNanos());
    }

    private boolean waits() {
        long waitNanos = waitNanos();
        for (NodeId peer : context.others()) {
            long waitedNanos = context.now() - connectedAtNanos.getOrDefault(peer, startNanos);
            if (!answers.containsKey(peer) && waitedNanos < waitNanos) {
                return true;
            }
        }
        return false;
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
            } else {
                // A restored group can start while a member of the lost one still runs.
                record(refused.peer(), context.log.lastIndex() == 0 ? Answer.OTHER_GROUP : Answer.NO_GROUP);
            }
        } else if (event instanceof Event.PeerKnowsGroup report) {
            recordIdentity(report.peer(), report.knows());
        } else if (event instanceof Event.PeerConnected connected && isAsked(connected.peer())) {
            connectedAtNanos.putIfAbsent(connected.peer(), context.now());
            ask(connected.peer());
        }
    }

    private void recordIdentity(NodeId peer, boolean knows) {
        if (!isAsked(peer)) {
            // The peer has accepted a connection since its refusal.
            answers.remove(peer);
        } else if (knows && context.membership().identity() == 0) {
            // An identity in the initial membership proves nothing: peers with empty logs have it too.
            identified.add(peer);
        } else {
            identified.remove(peer);
        }
    }

    private boolean isAsked(NodeId peer) {
        return applies() && context.membership().isMember(peer);
    }

    private void record(NodeId peer, Answer answer) {
        if (isAsked(peer)) {
            answers.put(peer, answer);
        }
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
            List.of(answers, connectedAtNanos, queryAtNanos).forEach(Map::clear);
        }
    }

    private void ask(NodeId peer) {
        context.out().send(new FoundingQuery(context.self(), peer));
        boolean soon = waits() && !answers.containsKey(peer);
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
     * Uncommitted entries alone are no group: if this node fails, a majority with empty logs must still elect a leader.
     * But only an existing group can have changed its members.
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
        return commitIndex > 0 || (lacksNode && latest.index() > 0) ? Finding.GROUP_EXISTS : Finding.NO_GROUP;
    }
}
