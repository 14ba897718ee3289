package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.net.ClientBudget;

/** The parts of this member that the periodic jobs use. */
public interface LocalMember {
    RaftNode<KvResponse> node();

    KeyValueStore store();

    ClusterView clusterView();

    Writes writes();

    MembershipRequests membership();

    ServerLimits limits();

    ClientBudget budget();

    Timing timing();

    default ClusterRequests<KvResponse> requests() {
        return writes().requests();
    }

    /** Returns the quota of the cluster; 0 if it has none. */
    default long quotaBytes() {
        return clusterView().settings().quotaBytes(clusterView().self(), limits().quotaBytes());
    }

    /** Returns the alarms in force, as this member knows them. */
    default ActiveAlarms alarms() {
        return writes().alarms();
    }
}
