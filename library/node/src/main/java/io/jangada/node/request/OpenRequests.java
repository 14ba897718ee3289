package io.jangada.node.request;

import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Refusal;
import io.jangada.core.model.NodeId;
import io.jangada.node.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * All open requests of this node's clients. Gives each request its id, and passes changes on to each kind of request.
 */
public final class OpenRequests<R> {
    private static final int MAX_OPERATIONS = 256;

    /** Requests to submit to the core together. */
    public record Batch<R>(
            List<Request.Propose<R>> proposals,
            List<Request.Read<?>> reads,
            List<? extends GroupOperation> operations) {
        public Batch() {
            this(new ArrayList<>(0), new ArrayList<>(0), List.of());
        }
    }

    private final OpenProposals<R> proposals;
    private final OpenReads reads;
    private final OpenChanges changes;
    private final OpenTransfers transfers = new OpenTransfers();
    private final OpenBarriers barriers;
    private final List<RequestTable<?>> tables;
    private long nextId;
    private volatile long barrierTerm;

    /**
     * Creates an empty set of requests.
     *
     * @param firstId the first request id. Its upper half identifies the run of this node, so that the ids of different
     *     runs differ. No id is 0, which the core uses itself.
     */
    public OpenRequests(NodeConfig config, long firstId) {
        this.proposals = new OpenProposals<>(config, firstId, () -> nextId++, () -> barrierTerm);
        this.barriers = new OpenBarriers(proposals);
        this.reads = new OpenReads(config);
        this.changes = new OpenChanges(config, () -> barrierTerm);
        this.tables = List.of(proposals, reads, changes, transfers, barriers);
        this.nextId = firstId;
        configure(config);
    }

    public void configure(NodeConfig config) {
        tables.forEach(table -> table.configure(config));
    }

    public OpenProposals<R> proposals() {
        return proposals;
    }

    public OpenReads reads() {
        return reads;
    }

    public OpenChanges changes() {
        return changes;
    }

    public OpenBarriers barriers() {
        return barriers;
    }

    public OpenTransfers transfers() {
        return transfers;
    }

    public void add(Request.Propose<R> proposal) {
        proposal.future.accepted();
        proposals.add(nextId++, proposal);
    }

    public void add(Request.Read<?> read, long nowNanos) {
        reads.add(nextId++, read, nowNanos);
    }

    /** Adds a barrier that waits for all open commands. */
    public void addBarrier(Request.Read<?> barrier) {
        barriers.add(nextId++, barrier);
    }

    /**
     * Records the end of a barrier. A program on a leader may then decide from its state, so no later leader must get
     * the requests that this node appends in this term. Thread-safe.
     */
    public void barrierPassed(RaftStatus status) {
        if (status.leads()) {
            barrierTerm = status.term();
        }
    }

    public boolean hasRoomForOperation() {
        return changes.size() + transfers.size() < MAX_OPERATIONS;
    }

    public void add(GroupOperation operation) {
        operation.future().accepted();
        if (operation instanceof GroupOperation.Change change) {
            changes.put(nextId++, change);
        } else {
            transfers.put(nextId++, operation);
        }
    }

    public void refused(Effects.Refused refused, long nowNanos) {
        proposals.refused(refused, nowNanos);
        reads.refused(refused, nowNanos);
        changes.refused(refused, nowNanos);
    }

    /** Holds a request that never left this node. */
    public void notSent(long requestId, long nowNanos) {
        refused(new Effects.Refused(requestId, Refusal.NOT_NOW, NodeId.NONE), nowNanos);
    }

    /** Handles a change of term, role or leader. Returns the requests to submit again. */
    public Batch<R> leadershipChanged(RaftStatus status) {
        proposals.leadershipChanged(status);
        List<GroupOperation> operations = new ArrayList<>(transfers.leadershipChanged(status));
        operations.addAll(renumbered(changes, changes.leadershipChanged(status)));
        return new Batch<>(List.of(), reads.leadershipChanged(status.leader()), operations);
    }

    /** Fails overdue requests. Returns the requests to submit again. */
    public Batch<R> expire(RaftStatus status, long nowNanos) {
        barriers.expire(status, nowNanos);
        proposals.expire(status, nowNanos);
        List<GroupOperation> operations = new ArrayList<>(transfers.expire(status, nowNanos));
        operations.addAll(renumbered(changes, changes.expire(status, nowNanos)));
        return new Batch<>(List.of(), reads.expire(status, nowNanos), operations);
    }

    private <T extends Request> List<T> renumbered(RequestTable<T> table, List<T> again) {
        for (int i = 0; i < again.size(); i++) {
            table.put(nextId++, again.get(i));
        }
        return again;
    }

    /**
     * Fails all requests, because the node stops or its group rejects it.
     *
     * @param notSubmitted creates the exception for requests that certainly had no effect
     */
    public void failAll(Supplier<RaftException> notSubmitted) {
        tables.forEach(table -> table.failAll(notSubmitted));
    }

    public long nextDeadline(long nowNanos) {
        long next = Math.min(proposals.nextDeadline(nowNanos), reads.nextDeadline(nowNanos));
        next = Math.min(next, Math.min(changes.nextDeadline(nowNanos), transfers.nextDeadline(nowNanos)));
        return Math.min(next, barriers.nextDeadline(nowNanos));
    }
}
