package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The stored groups that have not been ready since the start of their host. Thread-safe. */
final class HostReadiness {
    /** After this many election timeouts, a group without a leader does not keep all others out of service. */
    private static final int LEADERLESS_TIMEOUTS = 60;

    private final HostParts parts;
    private final Set<GroupId> open;
    private final Map<GroupId, Long> leaderlessSinceNanos = new HashMap<>();

    /** True if this host is known to reach the others. */
    private boolean anyReady;

    HostReadiness(HostParts parts) {
        this.parts = parts;
        this.open = new LinkedHashSet<>(parts.catalog().groups());
    }

    synchronized List<GroupId> unready(RaftHost host) {
        long nowNanos = parts.environment().clock().nanoTime();
        long limitNanos = LEADERLESS_TIMEOUTS * parts.nodeSettings().timing.electionTimeoutMaxNanos();
        int overdue = 0;
        for (GroupId group : List.copyOf(open)) {
            NodeStatus status = host.node(group).map(RaftNode::status).orElse(null);
            boolean runs = status != null && status.health() == NodeStatus.Health.RUNNING;
            if (!parts.catalog().contains(group)) {
                open.remove(group);
            } else if (status != null
                    && runs
                    && status.waitingFor() == null
                    && status.raft().damage().isNone()) {
                open.remove(group);
                anyReady |= status.ready()
                        && status.raft().currentMembership().voters().size() > 1;
            } else if (status != null && runs && status.raft().leader().isNone() && anyReady) {
                overdue += nowNanos - leaderlessSinceNanos.computeIfAbsent(group, id -> nowNanos) > limitNanos ? 1 : 0;
            } else {
                leaderlessSinceNanos.remove(group);
            }
        }
        if (overdue == open.size()) {
            open.clear();
        }
        return List.copyOf(open);
    }
}
