package io.jangada.server.observe;

import io.jangada.api.NodeStatus;
import io.jangada.core.model.NodeId;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts how often this member has seen a new leader, including the first one. A leader that is lost and returns counts
 * again, as in etcd.
 */
public final class LeaderChanges {
    private final AtomicLong count = new AtomicLong();
    private NodeId last = NodeId.NONE;

    /** Processes the next status. Call this in the order of the status changes. */
    synchronized void changed(NodeStatus status) {
        NodeId now = status.raft().leader();
        if (!now.isNone() && !now.equals(last)) {
            count.incrementAndGet();
        }
        last = now;
    }

    long count() {
        return count.get();
    }
}
