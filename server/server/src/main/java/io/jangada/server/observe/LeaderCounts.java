package io.jangada.server.observe;

import io.jangada.api.NodeStatus;
import io.jangada.core.model.NodeId;
import io.jangada.kv.AppliedCounts;

/** The counters that depend on the leader. Thread-safe. */
final class LeaderCounts {
    private final AppliedCounts applied;
    private NodeId leader = NodeId.NONE;
    private long changes;
    private boolean leads;
    private Leases seen;
    private Leases asLeader = new Leases(0, 0);

    record Leases(long renewed, long expired) {}

    LeaderCounts(AppliedCounts applied) {
        this.applied = applied;
        this.seen = new Leases(0, 0);
    }

    /** Processes the next status. Call this in the order of the status changes. */
    synchronized void changed(NodeStatus status) {
        NodeId now = status.raft().leader();
        if (!now.isNone() && !now.equals(leader)) {
            changes++;
        }
        leader = now;
        if (leads != status.raft().leads()) {
            update();
            leads = !leads;
        }
    }

    private void update() {
        Leases now = new Leases(applied.renewedLeases(), applied.expiredLeases());
        if (leads) {
            asLeader = new Leases(
                    asLeader.renewed() + now.renewed() - seen.renewed(),
                    asLeader.expired() + now.expired() - seen.expired());
        }
        seen = now;
    }

    /**
     * Returns the number of new leaders, including the first. One that is lost and returns counts again, as in etcd.
     */
    synchronized long changes() {
        return changes;
    }

    /** Returns the renewals and expiries while this member led. As in etcd, the sum of all members has each once. */
    synchronized Leases leases() {
        update();
        return asLeader;
    }
}
