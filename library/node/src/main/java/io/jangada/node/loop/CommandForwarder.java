package io.jangada.node.loop;

import io.jangada.api.internal.SessionFormat;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.core.replication.Forwarded;
import io.jangada.core.replication.ForwardedCodec;
import io.jangada.core.step.Event;
import io.jangada.core.step.Proposal;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.SessionChecks;
import io.jangada.node.request.OpenProposals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes the queued commands to the leader: to the core, or in batches to another node.
 *
 * <p>If an answer is missing, the link may only be slow. So this class sends a query without the bytes, and repeats a
 * command only after its rejection. Only for the thread of the loop.
 */
final class CommandForwarder {
    private static final long SESSION_PAUSE_NANOS = 2_000_000;
    /** The probes that a leader must answer, without confirming its support, to count as an older release. */
    private static final int MAX_PROBES = 8;

    private final NodeLoop<?> loop;
    private final OpenProposals<?> proposals;
    private final EffectExecutor<?> executor;
    private final Applier<?> applier;
    private final boolean forwards;
    private final int maxBatchBytes;
    /** The features of each peer, if the transport reports them. */
    private final Map<NodeId, Set<PeerFeature>> features = new HashMap<>();

    /** The latest terms whose leaders were asked for {@link Forwarded.Support}, and have confirmed it. */
    private long askedTerm;

    private long confirmedTerm;
    /** The number of probes that the leader of {@link #askedTerm} has yet to answer; also the id of the next one. */
    private int probesLeft = MAX_PROBES;

    private Timing timing;
    /** True if the commands wait until {@link #dueNanos}. */
    private boolean rests;
    /** The time of the next query, or the end of the rest. */
    private long dueNanos = Long.MAX_VALUE;

    CommandForwarder(
            RaftConfig config,
            NodeLoop<?> loop,
            OpenProposals<?> proposals,
            EffectExecutor<?> executor,
            Applier<?> applier) {
        this.applier = applier;
        this.loop = loop;
        this.proposals = proposals;
        this.executor = executor;
        this.forwards = config.options().forwardProposals();
        this.maxBatchBytes = config.limits().maxAppendBytes();
        this.timing = config.timing();
    }

    void setTiming(Timing value) {
        timing = value;
    }

    void connected(NodeId peer, @Nullable Set<PeerFeature> reported) {
        features.compute(peer, (node, previous) -> reported);
    }

    void received(Message message, long nowNanos) {
        RaftStatus status = loop.raftStatus();
        if (ForwardedCodec.decodeNotice(message) instanceof Forwarded.Support answer
                && !answer.asks()
                && answer.term() > confirmedTerm
                && answer.term() == askedTerm) {
            dueNanos = readsBatches(status) ? dueNanos : nowNanos;
            confirmedTerm = answer.term();
        } else if (message instanceof ReadIndexResponse answer
                && answer.requestId() == probesLeft
                && answer.term() == askedTerm
                && answer.from().equals(status.leader())
                && isUnconfirmed(status)) {
            if (--probesLeft > 0) {
                probe(status, nowNanos);
            } else {
                // A custom transport can report all features for an older release, which ignores the batches.
                features.remove(status.leader());
                probesLeft = MAX_PROBES;
                leaderChanged(status, nowNanos);
            }
        }
    }

    /** Returns whether only the transport has reported that the leader reads batches. */
    private boolean isUnconfirmed(RaftStatus status) {
        return confirmedTerm != status.term() && readsBatches(status);
    }

    private boolean readsBatches(RaftStatus status) {
        return !status.leader().isNone()
                && (confirmedTerm == status.term()
                        || features.getOrDefault(status.leader(), Set.of()).contains(PeerFeature.ORDERED_COMMANDS));
    }

    /** Asks the leader whether it reads batches. If that is unknown, the first commands of a term wait a moment. */
    private void askForSupport(RaftStatus status, long nowNanos) {
        executor.send(
                ForwardedCodec.encode(status.self(), status.leader(), new Forwarded.Support(status.term(), true)));
        if (askedTerm != status.term()) {
            askedTerm = status.term();
            rest(nowNanos);
        }
    }

    /** Asks for support, and adds a request that each release rejects. So an older leader differs from a lost link. */
    private void probe(RaftStatus status, long nowNanos) {
        probesLeft = askedTerm != status.term() ? MAX_PROBES : probesLeft;
        askedTerm = status.term();
        askForSupport(status, nowNanos);
        executor.send(new ReadIndexRequest(status.self(), status.leader(), 0, probesLeft));
    }

    private void rest(long nowNanos) {
        rests = true;
        dueNanos = nowNanos + timing.heartbeatIntervalNanos();
    }

    /** Returns the latest time for the next {@link #send}. */
    long dueNanos() {
        return dueNanos;
    }

    /** Handles a new leader, or a new connection to it. The unanswered commands may or may not have arrived. */
    void leaderChanged(RaftStatus status, long nowNanos) {
        dueNanos = nowNanos;
        if (!status.leader().isNone() && !readsBatches(status)) {
            for (Proposal lost : proposals.unanswered(status.term(), true)) {
                executor.send(new ForwardRequest(
                        status.self(), status.leader(), status.term(), lost.requestId(), lost.command()));
            }
        }
    }

    /** Sends everything that is due. */
    void send(long nowNanos) {
        RaftStatus status = loop.raftStatus();
        boolean remote = forwards && !status.leads();
        boolean batches = remote && readsBatches(status);
        if (nowNanos >= dueNanos) {
            rests = false;
            dueNanos = Long.MAX_VALUE;
            if (batches) {
                forward(proposals.unanswered(status.term(), false), 0, true);
            }
            if (batches && isUnconfirmed(status) && proposals.lastUnansweredId(status.term()) != 0) {
                probe(status, nowNanos);
            }
        }
        if (remote && !batches && !rests && !features.containsKey(status.leader()) && proposals.hasNext(status)) {
            askForSupport(status, nowNanos);
        }
        if (rests(nowNanos) || !prepareSessions(status, nowNanos)) {
            return;
        }
        long afterId = proposals.lastUnansweredId(status.term());
        List<Proposal> next = proposals.takeNext(status, nowNanos);
        if (batches) {
            forward(next, afterId, false);
        } else if (!next.isEmpty()) {
            loop.step(new Event.Propose(next));
        }
        if (!rests(nowNanos)) {
            boolean waits = batches && proposals.lastUnansweredId(status.term()) != 0;
            boolean early = waits && isUnconfirmed(status) && askedTerm != status.term();
            long patienceNanos = early ? timing.heartbeatIntervalNanos() : timing.electionTimeoutMinNanos();
            dueNanos = waits ? Math.min(dueNanos, nowNanos + patienceNanos) : Long.MAX_VALUE;
        }
    }

    /** Limits the clock values of the next session commands. Returns false if they must wait. */
    private boolean prepareSessions(RaftStatus status, long nowNanos) {
        SessionChecks sessions = applier.sessions();
        if (!sessions.hasSessions() || !proposals.hasNext(status)) {
            return true;
        }
        long earliest = sessions.holdsProposals(nowNanos) ? -1 : executor.checks.clocks.epochMillis(nowNanos);
        long latest = earliest + executor.checks.clocks.uncertaintyMillis();
        long epochMillis =
                earliest < 0 || earliest == latest ? earliest : sessions.chooseTime(earliest, latest, nowNanos);
        if (epochMillis < 0) {
            dueNanos = Math.min(dueNanos, nowNanos + SESSION_PAUSE_NANOS);
            return false;
        }
        proposals.beforeFirstSubmission = command -> SessionFormat.limitClock(command, epochMillis);
        return true;
    }

    private boolean rests(long nowNanos) {
        if (proposals.pollRejection() && !rests) {
            rest(nowNanos);
        }
        return rests;
    }

    private void forward(List<Proposal> all, long afterId, boolean query) {
        RaftStatus status = loop.raftStatus();
        for (int from = 0; from < all.size(); ) {
            List<byte[]> commands = batchAt(all, from);
            long firstId = all.get(from).requestId();
            long previousId = from == 0 ? afterId : all.get(from - 1).requestId();
            Forwarded batch = query
                    ? Forwarded.Commands.query(status.term(), firstId, commands.size())
                    : new Forwarded.Commands(status.term(), firstId, previousId, commands);
            executor.send(ForwardedCodec.encode(status.self(), status.leader(), batch));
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
            if (divisibleAt > 0 && (weight > maxBatchBytes || commands.size() >= ForwardedCodec.MAX_COUNT)) {
                return commands.subList(0, divisibleAt);
            }
            commands.add(next.command());
        }
        return commands;
    }
}
