package io.jangada;

import io.jangada.api.HostStatus;
import io.jangada.api.MetricsListener;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.storage.SharedLogUsage;
import java.util.List;

/** Collects the {@link HostStatus} from the nodes and the parts of a host. */
final class HostCensus implements MetricsListener {
    private HostStatus.Traffic traffic = new HostStatus.Traffic(0, 0, 0);

    private HostCensus() {}

    static HostStatus of(HostParts parts, List<? extends RaftNode<?>> nodes) {
        HostCensus census = new HostCensus();
        parts.carrier().reportTraffic(census);
        SharedLogUsage log = parts.stores().log().usage();
        return new HostStatus(
                count(nodes, parts.transport().idleGroups()),
                parts.transport().memory(),
                census.traffic,
                new HostStatus.Log(log.syncs(), log.writtenBytes(), log.diskBytes()));
    }

    private static HostStatus.Groups count(List<? extends RaftNode<?>> nodes, int idle) {
        int running = 0;
        int leading = 0;
        int leaderless = 0;
        int failed = 0;
        for (RaftNode<?> node : nodes) {
            NodeStatus status = node.status();
            if (status.health() == NodeStatus.Health.RUNNING) {
                running++;
                leading += status.raft().leads() ? 1 : 0;
                leaderless += status.raft().leader().isNone() ? 1 : 0;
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
