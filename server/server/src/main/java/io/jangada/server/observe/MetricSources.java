package io.jangada.server.observe;

import io.jangada.api.RaftNode;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The values for {@link ServerMetrics} that are collected from the start of a server on.
 *
 * @param expiries when the certificate for each kind of connections expires
 */
public record MetricSources(LeaderChanges leaderChanges, Map<String, Supplier<Instant>> expiries) {

    /** Starts to count the leader changes of this node. */
    public static MetricSources of(RaftNode<?> node, Map<String, Supplier<Instant>> expiries) {
        LeaderChanges leaderChanges = new LeaderChanges();
        node.onStatusChange(leaderChanges::changed);
        return new MetricSources(leaderChanges, Map.copyOf(expiries));
    }
}
