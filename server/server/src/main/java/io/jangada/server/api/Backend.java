package io.jangada.server.api;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.alarm.ActiveAlarms;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.gateway.LeaderWatch;
import io.jangada.server.gateway.MembershipGateway;
import io.jangada.server.gateway.RequestGateway;
import io.jangada.server.member.ClusterView;
import io.jangada.server.memory.Budget;

/** The objects that the services use to access the node and its store. */
public record Backend(
        RaftNode<KvResponse> node,
        KeyValueStore store,
        ClusterView clusterView,
        LeaderWatch watch,
        RequestGateway<KvResponse> gateway,
        MembershipGateway membership,
        ReadPool readPool,
        AccessControl access,
        ServerLimits limits,
        Budget budget,
        Timing timing) {

    /** Returns the alarms in force, as this member knows them. */
    public ActiveAlarms alarms() {
        return new ActiveAlarms(node, store, clusterView);
    }
}
