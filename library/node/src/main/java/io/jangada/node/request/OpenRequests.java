package io.jangada.node.request;

import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Refusal;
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
    public OpenRequests(NodeConfig config, long firstId) {
        this.proposals = new OpenProposals<>(config);
        this.barriers = new OpenBarriers(proposals);
        this.reads = new OpenReads(config);
        this.changes = new OpenChanges(config);
        this.nextId = firstId;
    }

    public void configure(NodeConfig config) {
        proposals.configure(config);
        reads.configure(config);
        changes.configure(config);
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
        proposals.add(nextId++, proposal);
    }

    public void add(Request.Read<?> read, long nowNanos) {
        reads.add(nextId++, read, nowNanos);
    }

    /** Adds a barrier that waits for all open commands. */
    public void addBarrier(Request.Read<?> barrier) {
        barriers.add(nextId++, barrier);
    }

    public boolean hasRoomForOperation() {
        return changes.size() + transfers.size() < MAX_OPERATIONS;
    }

    public void add(GroupOperation operation) {
        if (operation instanceof GroupOperation.Change change) {
            changes.add(nextId++, change);
        } else {
            transfers.add(nextId++, operation);
        }
    }

    public void refused(Effects.Refused refused, long nowNanos) {
        proposals.refused(refused, nowNanos);
        reads.refused(refused, nowNanos);
        changes.refused(refused, nowNanos);
    }

    /** Handles a request that never left this node. It is held, unless an earlier copy may have reached the leader. */
    public void notSent(long requestId, long nowNanos) {
        if (!proposals.isRepeated(requestId)) {
            refused(new Effects.Refused(requestId, Refusal.NOT_NOW, NodeId.NONE), nowNanos);
        }
    }

    /** Handles a change of term, role or leader. Returns the requests to submit again. */
    public Batch<R> leadershipChanged(RaftStatus status) {
        transfers.leadershipChanged(status);
        return new Batch<>(
                renumbered(proposals.leadershipChanged(status)),
                reads.leadershipChanged(status.leader()),
                renumberedChanges(changes.leadershipChanged(status)));
    }

    /** Fails overdue requests. Returns the requests to submit again. */
    public Batch<R> expire(RaftStatus status, long nowNanos) {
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

    private List<GroupOperation.Change> renumberedChanges(List<GroupOperation.Change> again) {
        for (GroupOperation.Change change : again) {
            changes.add(nextId++, change);
        }
        return again;
    }

    /**
     * Fails all requests, because the node stops or its group rejects it.
     *
     * @param notSubmitted creates the exception for requests that certainly had no effect
     */
    public void failAll(Supplier<RaftException> notSubmitted) {
        proposals.failAll(notSubmitted);
        reads.failAll(notSubmitted);
        changes.failAll(notSubmitted);
        transfers.failAll(notSubmitted);
        barriers.failAll(notSubmitted);
    }

    public long nextDeadline(long nowNanos) {
        long operations = Math.min(changes.nextDeadline(nowNanos), transfers.nextDeadline());
        return Math.min(
                Math.min(proposals.nextDeadline(nowNanos), reads.nextDeadline(nowNanos)),
                Math.min(operations, barriers.nextDeadline()));
    }
}
