package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.event.Refusal;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import io.jangada.core.read.ReadQueue;

/** The linearizable reads that wait at a leader: those of its own clients and those that other nodes have requested. */
final class LeaderReads {
    private final Context context;
    private final ReadQueue queue;

    LeaderReads(Context context) {
        this.context = context;
        this.queue = new ReadQueue(context.config.limits().maxPendingReads());
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    void add(Event.Read event) {
        for (long requestId : event.requestIds()) {
            if (!queue.add(new ReadQueue.Waiting(context.self(), requestId))) {
                context.out().refuse(requestId, Refusal.OVERLOADED, context.self());
            }
        }
    }

    /**
     * Answers or adds the read of another node. Returns false if too many reads are waiting.
     *
     * <p>The request proves that its sender was in this term after the read began, as the response to a heartbeat
     * would. It proves nothing for other reads, which may have begun after it was sent.
     */
    boolean add(ReadIndexRequest request) {
        ReadQueue.Waiting read = new ReadQueue.Waiting(request.from(), request.requestId());
        boolean isQuorum = Quorum.isMajority(
                context.membership(), node -> node.equals(context.self()) || node.equals(read.node()));
        if (isQuorum && context.hasCommittedInTerm()) {
            respond(read, true, context.log.commitIndex());
            return true;
        }
        return queue.add(read);
    }

    /** Returns whether reads need a new heartbeat round, and the commit index is up to date. */
    boolean wantRound() {
        return queue.wantsRound() && context.hasCommittedInTerm();
    }

    /** Assigns the waiting reads to a round that starts now. */
    void roundBegins(long round) {
        if (context.hasCommittedInTerm()) {
            queue.roundBegins(round, context.log.commitIndex());
        }
    }

    /** Answers the reads of all rounds up to this one, because a majority has confirmed that this node leads. */
    void confirm(long round) {
        for (ReadQueue.Confirmed confirmed : queue.confirmed(round)) {
            ReadQueue.Waiting read = confirmed.read();
            if (read.node().equals(context.self())) {
                context.out().readReady(read.requestId(), confirmed.readIndex());
            } else {
                respond(read, true, confirmed.readIndex());
            }
        }
    }

    /** Rejects all reads, because this node no longer leads. */
    void abandon() {
        for (ReadQueue.Waiting read : queue.abandon()) {
            if (read.node().equals(context.self())) {
                context.out().refuse(read.requestId(), Refusal.NOT_LEADER, NodeId.NONE);
            } else {
                respond(read, false, 0);
            }
        }
    }

    private void respond(ReadQueue.Waiting read, boolean confirmed, long readIndex) {
        context.sendAfterTerm(new ReadIndexResponse(
                context.self(), read.node(), context.term(), read.requestId(), confirmed, readIndex));
    }
}
