package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.kv.model.LeaseRevokeRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets the time of leases pass while renewals can be served, and finds the expired leases if this member leads.
 *
 * <p>Renewals can be served if there is a leader and this member has applied the entries that its log had at the
 * previous tick. That is not so during an election, a long command or a stall of the disks. Under any load, the entries
 * are applied at some time, so the time keeps passing.
 */
public final class LeaseTimekeeper {
    /** The time between two calls of {@link #check}. */
    public static final Duration PAUSE = Duration.ofMillis(250);

    private static final int MAX_PER_PAUSE = 1_000;

    private final RaftNode<?> node;
    private final LeaseTimes leases;
    private final long graceNanos;
    private long leadingTerm;
    private long lastIndexAtTick;

    public LeaseTimekeeper(RaftNode<?> node, LeaseTimes leases, Timing timing) {
        this.node = node;
        this.leases = leases;
        this.graceNanos = 3 * timing.electionTimeoutMaxNanos();
    }

    /**
     * Lets the time pass, and passes on the requests to propose.
     *
     * @param propose called on any thread. If a proposal fails, it gets the request again after a pause
     */
    public void check(Consumer<LeaseRevokeRequest> propose) {
        NodeStatus status = node.status();
        RaftStatus raft = status.raft();
        // A new leader may have truncated the log.
        lastIndexAtTick = Math.min(lastIndexAtTick, raft.lastIndex());
        if (raft.leader().isNone() || status.appliedIndex() < lastIndexAtTick) {
            return;
        }
        lastIndexAtTick = raft.lastIndex();
        leases.tick();
        if (!raft.leads()) {
            return;
        }
        if (raft.term() != leadingTerm) {
            leadingTerm = raft.term();
            leases.postpone(graceNanos);
        }
        List<LeaseRevokeRequest> expired = leases.expired(MAX_PER_PAUSE);
        if (!expired.isEmpty()) {
            // A leader notices late that it has lost its majority, and its entries can be committed after the outage.
            node.readBarrier().thenRun(() -> {
                if (node.status().raft().term() == raft.term()) {
                    expired.forEach(propose);
                }
            });
        }
    }
}
