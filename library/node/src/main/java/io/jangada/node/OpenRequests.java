package io.jangada.node;

import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * All open requests of this node's clients. Gives each request its id, and passes changes on to each kind of request.
 */
final class OpenRequests<R> {
    private static final int MAX_OPERATIONS = 256;

    /** Requests to submit to the core together. */
    record Batch<R>(
            List<Request.Propose<R>> proposals, List<Request.Read<?>> reads, List<? extends Operation> operations) {
        Batch() {
            this(new ArrayList<>(), new ArrayList<>(), List.of());
        }
    }

    private final OpenProposals<R> proposals;
    private final OpenReads reads;
    private final OpenChanges changes;
    private final OpenTransfers transfers = new OpenTransfers();
    private final OpenBarriers barriers;
    private long nextId;

    /**
     * Creates an empty set of requests.
     *
     * @param firstId the first request id. Its upper half identifies the run of this node, so that the ids of different
     *     runs differ. No id is 0, which the core uses itself.
     */
    OpenRequests(NodeConfig config, long firstId) {
        this.proposals = new OpenProposals<>(config);
        this.barriers = new OpenBarriers(proposals);
        this.reads = new OpenReads(config);
        this.changes = new OpenChanges(config);
        this.nextId = firstId;
    }

    void configure(NodeConfig config) {
        proposals.configure(config);
        reads.configure(config);
        changes.configure(config);
    }

    OpenProposals<R> proposals() {
        return proposals;
    }

    OpenReads reads() {
        return reads;
    }

    OpenChanges changes() {
        return changes;
    }

    OpenBarriers barriers() {
        return barriers;
    }

    OpenTransfers transfers() {
        return transfers;
    }

    void add(Request.Propose<R> proposal) {
        proposals.add(nextId++, proposal);
    }

    void add(Request.Read<?> read, long nowNanos) {
        reads.add(nextId++, read, nowNanos);
    }

    /** Adds a barrier that waits for all open commands. */
    void addBarrier(Request.Read<?> barrier) {
        barriers.add(nextId++, barrier);
    }

    boolean hasRoomForOperation() {
        return changes.size() + transfers.size() < MAX_OPERATIONS;
    }

    void add(Operation operation) {
        if (operation instanceof Operation.Change change) {
            changes.add(nextId++, change);
        } else {
            transfers.add(nextId++, operation);
        }
    }

    void refused(Effects.Refused refused, long nowNanos) {
        proposals.refused(refused, nowNanos);
        reads.refused(refused, nowNanos);
        changes.refused(refused, nowNanos);
    }

    /** Handles a request that never left this node. It is held, unless an earlier copy may have reached the leader. */
    void notSent(long requestId, long nowNanos) {
        if (!proposals.isRepeated(requestId)) {
            refused(new Effects.Refused(requestId, Refusal.NOT_NOW, NodeId.NONE), nowNanos);
        }
    }

    /** Handles a change of term, role or leader. Returns the requests to submit again. */
    Batch<R> leadershipChanged(RaftStatus status) {
        transfers.leadershipChanged(status);
        return new Batch<>(
                renumbered(proposals.leadershipChanged(status)),
                reads.leadershipChanged(status.leader()),
                renumberedChanges(changes.leadershipChanged(status)));
    }

    /** Fails overdue requests. Returns the requests to submit again. */
    Batch<R> expire(RaftStatus status, long nowNanos) {
        transfers.expire(nowNanos);
        barriers.expire(nowNanos);
        return new Batch<>(
                renumbered(proposals.expire(status, nowNanos)),
                reads.expire(status, nowNanos),
                renumberedChanges(changes.expire(status, nowNanos)));
    }

    private List<Request.Propose<R>> renumbered(List<Request.Propose<R>> again) {
        for (Request.Propose<R> proposal : again) {
            proposals.renumber(nextId++, proposal);
        }
        return again;
    }

    private List<Operation.Change> renumberedChanges(List<Operation.Change> again) {
        for (Operation.Change change : again) {
            changes.add(nextId++, change);
        }
        return again;
    }

    /**
     * Fails all requests, because the node stops or its group rejects it.
     *
     * @param notSubmitted creates the exception for requests that certainly had no effect
     */
    void failAll(Supplier<RaftException> notSubmitted) {
        proposals.failAll(notSubmitted);
        reads.failAll(notSubmitted);
        changes.failAll(notSubmitted);
        transfers.failAll(notSubmitted);
        barriers.failAll(notSubmitted);
    }

    long nextDeadline(long nowNanos) {
        long operations = Math.min(changes.nextDeadline(nowNanos), transfers.nextDeadline());
        return Math.min(
                Math.min(proposals.nextDeadline(nowNanos), reads.nextDeadline(nowNanos)),
                Math.min(operations, barriers.nextDeadline()));
    }
}
