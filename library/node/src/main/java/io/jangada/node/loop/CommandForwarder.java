package io.jangada.node.loop;

import io.jangada.api.internal.SessionFormat;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.step.Event;
import io.jangada.core.step.Proposal;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.SessionChecks;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.OpenProposals;
import io.jangada.node.time.ClockSurvey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the queued commands to the leader: to the core, or in batches to another node.
 *
 * <p>If an answer is missing, the link may only be slow. So this class sends a query without the bytes, and repeats a
 * command only after its rejection. Only for the thread of the loop.
 */
public final class CommandForwarder implements Duty {
    private static final long SESSION_PAUSE_NANOS = 2_000_000;
    /** The probes that a leader must answer, without confirming its support, to count as an older release. */
    private static final int MAX_PROBES = 8;

    private final OpenProposals<?> proposals;
    private final Supplier<ClockSurvey> clocks;
    private final Applier<?> applier;
    private final boolean forwards;
    private final int maxBatchBytes;
    /** The leader that ignores batches, although its transport has reported the feature. */
    private NodeId refuted = NodeId.NONE;

    /** The latest terms whose leaders were asked for {@link Notice.Support}, and have confirmed it. */
    private long askedTerm;

    private long confirmedTerm;
    /** The number of probes that the leader of {@link #askedTerm} has yet to answer; also the id of the next one. */
    private int probesLeft = MAX_PROBES;

    /** True if the commands wait until {@link #dueNanos}. */
    private boolean rests;
    /** The time of the next query, or the end of the rest. */
    private long dueNanos = Long.MAX_VALUE;

    public CommandForwarder(
            RaftConfig config, OpenProposals<?> proposals, Applier<?> applier, Supplier<ClockSurvey> clocks) {
        this.applier = applier;
        this.proposals = proposals;
        this.clocks = clocks;
        this.forwards = config.options().forwardProposals();
        this.maxBatchBytes = config.limits().maxAppendBytes();
    }

    void connected(NodeId peer) {
        refuted = peer.equals(refuted) ? NodeId.NONE : refuted;
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        if (notice instanceof Notice.Support answer
                && !answer.asks()
                && answer.term() > confirmedTerm
                && answer.term() == askedTerm) {
            dueNanos = readsBatches(turn) ? dueNanos : turn.nowNanos();
            confirmedTerm = answer.term();
        }
    }

    @Override
    public void receive(Message message, Turn turn) {
        if (message instanceof ReadIndexResponse answer
                && answer.requestId() == probesLeft
                && answer.term() == askedTerm
                && answer.from().equals(turn.status().leader())
                && isUnconfirmed(turn)) {
            if (--probesLeft > 0) {
                probe(turn, turn.nowNanos());
            } else {
                // A custom transport can report all features for an older release, which ignores the batches.
                refuted = answer.from();
                probesLeft = MAX_PROBES;
                leaderChanged(turn, turn.nowNanos());
            }
        }
    }

    /** Returns whether only the transport has reported that the leader reads batches. */
    private boolean isUnconfirmed(Turn turn) {
        return confirmedTerm != turn.status().term() && readsBatches(turn);
    }

    private boolean readsBatches(Turn turn) {
        NodeId leader = turn.status().leader();
        return !leader.isNone()
                && (confirmedTerm == turn.status().term()
                        || (!leader.equals(refuted) && true));
    }

    /** Asks the leader whether it reads batches. If that is unknown, the first commands of a term wait a moment. */
    private void askForSupport(Turn turn, long nowNanos) {
        RaftStatus status = turn.status();
        turn.send(status.leader(), new Notice.Support(status.term(), true));
        if (askedTerm != status.term()) {
            askedTerm = status.term();
            rest(turn, nowNanos);
        }
    }

    /** Asks for support, and adds a request that each release rejects. So an older leader differs from a lost link. */
    private void probe(Turn turn, long nowNanos) {
        RaftStatus status = turn.status();
        probesLeft = askedTerm != status.term() ? MAX_PROBES : probesLeft;
        askedTerm = status.term();
        askForSupport(turn, nowNanos);
        turn.send(new ReadIndexRequest(status.self(), status.leader(), 0, probesLeft));
    }

    private void rest(Turn turn, long nowNanos) {
        rests = true;
        dueNanos = nowNanos + turn.timing().heartbeatIntervalNanos();
    }

    /** Returns the latest time for the next {@link #send}. */
    long dueNanos() {
        return dueNanos;
    }

    /** Handles a new leader, or a new connection to it. The unanswered commands may or may not have arrived. */
    void leaderChanged(Turn turn, long nowNanos) {
        RaftStatus status = turn.status();
        dueNanos = nowNanos;
        if (!status.leader().isNone() && !readsBatches(turn)) {
            for (Proposal lost : proposals.unanswered(status.term(), true)) {
                turn.send(new ForwardRequest(
                        status.self(), status.leader(), status.term(), lost.requestId(), lost.command()));
            }
        }
    }

    /** Sends everything that is due. */
    void send(Turn turn, long nowNanos) {
        RaftStatus status = turn.status();
        boolean remote = forwards && !status.leads();
        boolean batches = remote && readsBatches(turn);
        if (nowNanos >= dueNanos) {
            rests = false;
            dueNanos = Long.MAX_VALUE;
            if (batches) {
                forward(proposals.unanswered(status.term(), false), 0, true, turn);
            }
            if (batches && isUnconfirmed(turn) && proposals.lastUnansweredId(status.term()) != 0) {
                probe(turn, nowNanos);
            }
        }
        if (remote
                && !batches
                && !rests
                && proposals.hasNext(status)
                && true) {
            askForSupport(turn, nowNanos);
        }
        Consumer<byte[]> preparation = rests(turn, nowNanos) ? null : prepareSessions(status, nowNanos);
        if (preparation == null) {
            return;
        }
        long afterId = proposals.lastUnansweredId(status.term());
        List<Proposal> next = proposals.takeNext(status, nowNanos, preparation);
        if (batches) {
            forward(next, afterId, false, turn);
        } else if (!next.isEmpty()) {
            turn.step(new Event.Propose(next));
        }
        if (!rests(turn, nowNanos)) {
            boolean waits = batches && proposals.lastUnansweredId(status.term()) != 0;
            boolean early = waits && isUnconfirmed(turn) && askedTerm != status.term();
            long patienceNanos = early
                    ? turn.timing().heartbeatIntervalNanos()
                    : turn.timing().electionTimeoutMinNanos();
            dueNanos = waits ? Math.min(dueNanos, nowNanos + patienceNanos) : Long.MAX_VALUE;
        }
    }

    /** Returns the action that limits the clock values of the next session commands, or null if they must wait. */
    private @Nullable Consumer<byte[]> prepareSessions(RaftStatus status, long nowNanos) {
        SessionChecks sessions = applier.sessions();
        if (!sessions.hasSessions() || !proposals.hasNext(status)) {
            return command -> {};
        }
        long earliest = sessions.holdsProposals(nowNanos) ? -1 : clocks.get().epochMillis(nowNanos);
        long latest = earliest + clocks.get().uncertaintyMillis();
        long epochMillis =
                earliest < 0 || earliest == latest ? earliest : sessions.chooseTime(earliest, latest, nowNanos);
        if (epochMillis < 0) {
            dueNanos = Math.min(dueNanos, nowNanos + SESSION_PAUSE_NANOS);
            return null;
        }
        return command -> SessionFormat.limitClock(command, epochMillis);
    }

    private boolean rests(Turn turn, long nowNanos) {
        if (proposals.pollRejection() && !rests) {
            rest(turn, nowNanos);
        }
        return rests;
    }

    private void forward(List<Proposal> all, long afterId, boolean query, Turn turn) {
        RaftStatus status = turn.status();
        for (int from = 0; from < all.size(); ) {
            List<byte[]> commands = batchAt(all, from);
            long firstId = all.get(from).requestId();
            long previousId = from == 0 ? afterId : all.get(from - 1).requestId();
            Notice batch = query
                    ? Notice.Commands.query(status.term(), firstId, commands.size())
                    : new Notice.Commands(status.term(), firstId, previousId, commands);
            turn.send(status.leader(), batch);
            from += commands.size();
        }
    }

    /** Returns the commands from this position that fit into one message: at least one command or whole unit. */
    private List<byte[]> batchAt(List<Proposal> all, int from) {
        List<byte[]> commands = new ArrayList<>();
        long weight = 0;
        int divisibleAt = 0;
        for (int i = from; i < all.size(); i++) {
            Proposal next = all.get(i);
            // If the lower half of the ids overflows, a new run starts.
            if (i > from && (next.requestId() != all.get(i - 1).requestId() + 1 || (int) next.requestId() == 0)) {
                break;
            }
            weight += Entry.weightOf(next.command().length);
            divisibleAt = proposals.continuesUnit(next.requestId()) ? divisibleAt : commands.size();
            if (divisibleAt > 0 && (weight > maxBatchBytes || commands.size() >= Notice.MAX_COUNT)) {
                return commands.subList(0, divisibleAt);
            }
            commands.add(next.command());
        }
        return commands;
    }
}
