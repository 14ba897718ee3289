package io.jangada.node.loop;

import io.jangada.api.internal.SessionFormat;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.model.Entry;
import io.jangada.core.notice.Notice;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.SessionChecks;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.OpenProposals;
import io.jangada.node.time.GroupTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the queued commands to the leader: to the core, or in batches to another node.
 *
 * <p>If an answer is missing, the link may only be slow. So this class sends a query without the bytes, and repeats a
 * command only after its rejection. Only for the thread of the loop.
 */
public final class CommandForwarder {
    private static final long SESSION_PAUSE_NANOS = 2_000_000;

    private final OpenProposals<?> proposals;
    private final GroupTime time;
    private final Applier<?> applier;
    private final boolean forwards;
    private final int maxBatchBytes;

    /** True if the commands wait until {@link #dueNanos}. */
    private boolean rests;
    /** The time of the next query, or the end of the rest. */
    private long dueNanos = Long.MAX_VALUE;

    public CommandForwarder(RaftConfig config, OpenProposals<?> proposals, Applier<?> applier, GroupTime time) {
        this.applier = applier;
        this.proposals = proposals;
        this.time = time;
        this.forwards = config.options().forwardProposals();
        this.maxBatchBytes = config.limits().maxAppendBytes();
    }

    /** Returns the latest time for the next {@link #send}. */
    long dueNanos() {
        return dueNanos;
    }

    /** Handles a new leader, or a new connection to it. The unanswered commands may or may not have arrived. */
    void leaderChanged(long nowNanos) {
        dueNanos = nowNanos;
    }

    /** Sends everything that is due. */
    void send(Turn turn, long nowNanos) {
        RaftStatus status = turn.status();
        boolean remote = forwards && !status.leads() && !status.leader().isNone();
        if (nowNanos >= dueNanos) {
            rests = false;
            dueNanos = Long.MAX_VALUE;
            if (remote) {
                forward(proposals.unanswered(status.term()), 0, true, turn);
            }
        }
        if (remote && turn.raft().termAwaitsEpoch()) {
            // The snapshot of the epoch could overtake the leader's answer, and the outcome would then be unknown.
            return;
        }
        Consumer<byte[]> preparation = rests(turn, nowNanos) ? null : prepareSessions(status, nowNanos);
        if (preparation == null) {
            return;
        }
        long afterId = proposals.lastUnansweredId(status.term());
        List<Proposal> next = proposals.takeNext(status, nowNanos, preparation);
        if (remote) {
            forward(next, afterId, false, turn);
        } else if (!next.isEmpty()) {
            turn.step(new Event.Propose(next));
        }
        if (!rests(turn, nowNanos)) {
            boolean waits = remote && proposals.lastUnansweredId(status.term()) != 0;
            long patienceNanos = turn.timing().electionTimeoutMinNanos();
            dueNanos = waits ? Math.min(dueNanos, nowNanos + patienceNanos) : Long.MAX_VALUE;
        }
    }

    /** Returns the action that writes the time into the next session commands, or null if they must wait. */
    private @Nullable Consumer<byte[]> prepareSessions(RaftStatus status, long nowNanos) {
        SessionChecks sessions = applier.sessions();
        if (!sessions.getsSessionCommands() || !proposals.hasNext(status)) {
            return command -> {};
        }
        long earliest = sessions.hasSessions() && sessions.holdsProposals(nowNanos)
                ? GroupTime.UNKNOWN
                : time.epochMillis(nowNanos);
        long latest = earliest + time.uncertaintyMillis();
        long epochMillis =
                earliest < 0 || earliest == latest ? earliest : sessions.chooseTime(earliest, latest, nowNanos);
        if (epochMillis < 0) {
            dueNanos = Math.min(dueNanos, nowNanos + SESSION_PAUSE_NANOS);
            return null;
        }
        return command -> SessionFormat.stamp(command, epochMillis);
    }

    private boolean rests(Turn turn, long nowNanos) {
        if (proposals.pollRejection() && !rests) {
            rests = true;
            dueNanos = nowNanos + turn.timing().heartbeatIntervalNanos();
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
