package io.jangada.server.api.message;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.server.cluster.ClusterView;

/** Creates the header of responses: cluster, member, revision of the store and current term. */
public final class EtcdHeaders {
    private final RaftNode<?> node;

    /** Reads and renewals between two writes share their header. */
    private volatile ResponseHeader last;

    public EtcdHeaders(ClusterView clusterView, RaftNode<?> node) {
        this.node = node;
        this.last = ResponseHeader.newBuilder()
                .setClusterId(clusterView.cluster().value())
                .setMemberId(clusterView.self().value())
                .build();
    }

    /** Returns a header with this revision; use 0 for calls that do not access the store. */
    public ResponseHeader at(long revision) {
        return at(revision, node.status());
    }

    public long term() {
        return node.status().raft().term();
    }

    public ResponseHeader at(long revision, NodeStatus status) {
        ResponseHeader header = last;
        long term = status.raft().term();
        if (header.getRevision() != revision || header.getRaftTerm() != term) {
            header = header.toBuilder().setRevision(revision).setRaftTerm(term).build();
            last = header;
        }
        return header;
    }
}
