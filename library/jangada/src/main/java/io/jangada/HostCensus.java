package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.HostStatus;
import io.jangada.api.MetricsListener;
import io.jangada.api.NodeStatus;
import io.jangada.api.StateComparison;
import io.jangada.storage.SharedLogUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects the {@link HostStatus} from the nodes and the parts of a host. */
final class HostCensus implements MetricsListener {
    private final Map<GroupId, StateComparison> divergences = new HashMap<>();
    private HostStatus.Traffic traffic = new HostStatus.Traffic(0, 0, 0);

    private HostCensus() {}

    static HostStatus of(HostParts parts, List<? extends RunningNode<?>> nodes) {
        HostCensus census = new HostCensus();
        parts.carrier().reportTraffic(census);
        SharedLogUsage log = parts.stores().log().usage();
        return new HostStatus(
                census.count(nodes, parts.transport().idleGroups()),
                parts.transport().memory(),
                census.traffic,
                new HostStatus.Log(log.syncs(), log.writtenBytes(), log.diskBytes()),
                Map.copyOf(census.divergences));
    }

    private HostStatus.Groups count(List<? extends RunningNode<?>> nodes, int idle) {
        int running = 0;
        int leading = 0;
        int leaderless = 0;
        int failed = 0;
        for (RunningNode<?> node : nodes) {
            NodeStatus status = node.status();
            if (status.health() == NodeStatus.Health.RUNNING) {
                running++;
                leading += status.raft().leads() ? 1 : 0;
                leaderless += status.raft().leader().isNone() ? 1 : 0;
            }
            if (status.isSuspect(status.raft().self())) {
                divergences.put(node.group().orElseThrow(), requireNonNull(status.divergence()));
            }
            failed += status.health() == NodeStatus.Health.FAILED ? 1 : 0;
        }
        return new HostStatus.Groups(running, leading, leaderless, idle, failed);
    }

    @Override
    public void trafficMeasured(long sentBytes, long receivedBytes, long droppedMessages, long decodingNanos) {
        traffic = new HostStatus.Traffic(sentBytes, receivedBytes, droppedMessages);
    }
}
