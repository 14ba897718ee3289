package io.jangada.server.api.message;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.server.cluster.ClusterView;

/** Creates the header of responses: cluster, member, revision of the store and current term. */
public final class EtcdHeaders {
    private final ClusterView clusterView;
    private final RaftNode<?> node;

    public EtcdHeaders(ClusterView clusterView, RaftNode<?> node) {
        this.clusterView = clusterView;
        this.node = node;
    }

    /** Returns a header with this revision; use 0 for calls that do not access the store. */
    public ResponseHeader at(long revision) {
        return at(revision, node.status());
    }

    public long term() {
        return node.status().raft().term();
    }

    public ResponseHeader at(long revision, NodeStatus status) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterView.cluster().value())
                .setMemberId(clusterView.self().value())
                .setRevision(revision)
                .setRaftTerm(status.raft().term())
                .build();
    }
}
