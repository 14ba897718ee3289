package io.jangada.node.leadership;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.protocol.Raft;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.GroupOperation;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts all automatic leadership transfers of a node. While a leader has a {@link TransferReason}, it follows one
 * rule:
 *
 * <ol>
 *   <li>It probes once in each election timeout, so that even idle members report.
 *   <li>It transfers to the first {@linkplain Raft#isFitToLead fit voter} whose report shows that it does not have the
 *       same problem. So the leadership does not circle.
 *   <li>It pauses, because a transfer that fails stops the group for a timeout.
 * </ol>
 *
 * A member or the host can also name the target, which must be fit too. A follower reports each change of its
 * {@link Fitness}. Only for the thread of the loop.
 */
public final class AutomaticTransfers implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticTransfers.class);
    private static final TransferReason[] REASONS = TransferReason.values();

    /** The number of longest election timeouts between two transfers on request. */
    private static final int REQUEST_PAUSE = 4;

    /** From this probe on, a leader with an unreadable entry accepts an unfit voter. */
    private static final int LAST_RESORT_PROBE = 3;

    /** The search for a successor. It ends with its reason or with the leadership. */
    static final class Search {
        /** The targets of failed attempts. They get the next one only after a probe has found no other voter. */
        private final Set<NodeId> tried = new HashSet<>();

        private long probeAtNanos = Long.MIN_VALUE;
        private int probes;
        private boolean pauses;
        private long probedIndex = Long.MAX_VALUE;
        private long previousIndex;

        /** Returns the commit index at the latest probe. */
        long probedIndex() {
            return probedIndex;
        }

        /** Returns the commit index at the probe before the latest; {@link Long#MAX_VALUE} if there was none. */
        long previousIndex() {
            return previousIndex;
        }

        private void probe(Turn turn) {
            if (!pauses) {
                tried.clear();
            }
            pauses = false;
            probes++;
            previousIndex = probedIndex;
            probedIndex = turn.status().commitIndex();
            probeAtNanos = turn.nowNanos() + turn.electionNanos();
            turn.step(Turn.PROBE);
        }
    }

    private final Fitness own;
    private final Clock clock;
    private final Map<TransferReason, Search> searches = new EnumMap<>(TransferReason.class);
    private long nextRequestNanos = Long.MIN_VALUE;

    /** The term in which this node has last reported that it is unfit; 0 if it has reported its recovery since. */
    private long unfitTerm;

    private boolean reportedNoSpace;

    public AutomaticTransfers(Fitness own, Clock clock) {
        this.own = own;
        this.clock = clock;
    }

    @Override
    public long run(Turn turn) {
        own.update(turn);
        if (!turn.status().leads()) {
            searches.clear();
            nextRequestNanos = Long.MIN_VALUE;
            reportChange(turn.status(), turn);
            return WITH_TICKS;
        }
        for (TransferReason reason : REASONS) {
            if (reason.holds(own, turn)) {
                Search search = searches.computeIfAbsent(reason, absent -> new Search());
                if (turn.nowNanos() >= search.probeAtNanos) {
                    search.probe(turn);
                }
            } else if (!searches.isEmpty()) {
                searches.remove(reason);
            }
        }
        return WITH_TICKS;
    }

    /** Reports a change of the fitness without a request, because a busy or idle leader sends no heartbeats. */
    private void reportChange(RaftStatus status, Turn turn) {
        long term = own.isFit(turn.nowNanos()) ? 0 : status.term();
        // A durable entry shows that the term is durable.
        if ((term != unfitTerm || own.hasNoSpace() != reportedNoSpace)
                && !status.leader().isNone()
                && turn.raft().termAt(status.persistedIndex()) == status.term()) {
            unfitTerm = term;
            reportedNoSpace = own.hasNoSpace();
            turn.send(new HeartbeatResponse(status.self(), status.leader(), status.term(), 0, status.lastIndex()));
        }
    }

    @Override
    public void receive(Message message, Turn turn) {
        if (searches.isEmpty()
                || !turn.status().leads()
                || message.term() != turn.status().term()) {
            return;
        }
        HeartbeatResponse report = (HeartbeatResponse) message;
        for (var entry : searches.entrySet()) {
            TransferReason reason = entry.getKey();
            Search search = entry.getValue();
            if (!search.pauses
                    && mayLead(report.from(), reason, search, turn)
                    && reason.isSolvedBy(report, search, own, turn)
                    && search.tried.add(report.from())) {
                String why = reason.describe(own, turn);
                LOG.warn(inGroup("node {} transfers its leadership to node {}: {}"), turn.self(), report.from(), why);
                search.pauses = true;
                search.probeAtNanos = turn.nowNanos() + reason.startPause(own, turn) * turn.electionNanos();
                turn.step(transferTo(report.from(), turn));
                return;
            }
        }
    }

    private static boolean mayLead(NodeId peer, TransferReason reason, Search search, Turn turn) {
        return turn.raft().isFitToLead(peer, turn.nowNanos())
                || (reason == TransferReason.UNREADABLE_ENTRY
                        && search.probes >= LAST_RESORT_PROBE
                        && turn.members().isVoter(peer)
                        && !turn.members().infoOf(peer).isWitness());
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        Notice.Transfer request = (Notice.Transfer) notice;
        if (turn.status().leads()
                && request.term() == turn.status().term()
                && turn.members().isMember(from)) {
            request(request.target(), turn.nowNanos(), turn);
        }
    }

    @Override
    public void handle(Object subject, Turn turn) {
        request(((GroupOperation.Transfer) subject).target, clock.nanoTime(), turn);
    }

    /** Handles the request of a member to this leader. The member repeats it until the target leads. */
    private void request(NodeId target, long nowNanos, Turn turn) {
        Event event = nowNanos < nextRequestNanos ? Turn.PROBE : transferOrProbe(target, false, nowNanos, turn);
        if (event instanceof Event.Transfer) {
            nextRequestNanos = nowNanos + REQUEST_PAUSE * turn.electionNanos();
        }
        turn.step(event);
    }

    /**
     * Returns a transfer if the target is fit and the membership is stable. Otherwise returns a probe, which updates
     * the reports for the next call. The caller pauses between transfers.
     *
     * @param mustLeave whether the core chooses the best other voter if the target is unfit
     */
    public static Event transferOrProbe(NodeId target, boolean mustLeave, long nowNanos, Turn turn) {
        RaftStatus status = turn.status();
        if (status.membership().index() > status.commitIndex() || turn.members().isJoint()) {
            return Turn.PROBE;
        }
        if (turn.raft().isFitToLead(target, nowNanos)) {
            return transferTo(target, turn);
        }
        return mustLeave ? transferTo(NodeId.NONE, turn) : Turn.PROBE;
    }

    private static Event transferTo(NodeId target, Turn turn) {
        return new Event.Transfer(Turn.NO_REQUEST, target, turn.electionNanos());
    }
}
