package io.jangada.server.observe;

import static io.jangada.server.observe.MetricsText.label;

import io.jangada.api.NodeStatus;
import io.jangada.api.StorageSpace;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.kv.AppliedCounts;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.api.call.Backend;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.config.ApiVersion;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.measure.DurationCounts;
import java.util.Map;

/** Writes the metrics of the member, its store and its peers with the names, labels and meanings of etcd. */
record EtcdMetrics(Backend backend, MetricsText text) {

    void write(NodeMeasurements node, LeaderCounts leaders, CallCounts calls, long healthFailures) {
        writeMember(leaders);
        text.counter("etcd_server_health_failures", "Requests for /health that have failed", healthFailures);
        writeProposals();
        writeDelays(node, calls.of(KVGrpc.getRangeMethod()).durations());
        writeDisk(node);
        writeKeys();
        writeLeases(leaders.leases());
        writePeers(node.peers());
    }

    private void writeMember(LeaderCounts leaders) {
        NodeStatus status = backend.node().status();
        boolean leads =
                status.health() == NodeStatus.Health.RUNNING && status.raft().leads();
        text.flag(
                "etcd_server_has_leader",
                "",
                "1 if this member runs and knows a leader",
                backend.watch().leaderKnown());
        text.flag("etcd_server_is_leader", "", "1 if this member is the leader", leads);
        text.flag(
                "etcd_server_is_learner",
                "",
                "1 if this member is a learner",
                backend.clusterView().isLearner());
        text.counter("etcd_server_leader_changes_seen_total", "New leaders, including the first", leaders.changes());
        text.gauge("etcd_server_id", label("server_id", backend.clusterView().self()), "The ID of this member", 1);
        ApiVersion version = backend.limits().version();
        text.gauge("etcd_server_version", label("server_version", version.server()), "The version of etcd's API", 1);
        String cluster = version.minor();
        text.gauge("etcd_cluster_version", label("cluster_version", cluster), "The API version of the cluster", 1);
    }

    private void writeProposals() {
        NodeStatus status = backend.node().status();
        ClusterRequests<?> requests = backend.requests();
        text.counter(
                "etcd_server_proposals_committed_total",
                "The last committed entry",
                status.raft().commitIndex());
        text.counter("etcd_server_proposals_applied_total", "The last applied entry", status.appliedIndex());
        text.gauge("etcd_server_proposals_pending", "Commands of clients in progress", requests.pendingProposals());
        text.counter(
                "etcd_server_proposals_failed_total",
                "Commands that have failed for lack of a leader or a majority",
                requests.failedProposals());
        text.counter(
                "etcd_server_read_indexes_failed_total",
                "Linearizable reads that have failed for lack of a leader or a majority",
                requests.failedReads());
        text.counter(
                "etcd_server_slow_read_indexes_total", "Linearizable reads that have timed out", requests.slowReads());
    }

    private void writeDelays(NodeMeasurements node, DurationCounts ranges) {
        text.counter(
                "etcd_server_slow_apply_total",
                "Batches of entries that took more than 100 ms to apply, and calls of Range that took as long",
                node.slowApplies.sum() + ranges.countAbove(NodeMeasurements.SLOW_APPLY_NANOS));
        text.counter(
                "etcd_server_heartbeat_send_failures_total",
                "Heartbeats that this member, as the leader, sent more than two intervals after the previous one",
                node.lateHeartbeats.sum());
    }

    private void writeDisk(NodeMeasurements node) {
        long size = backend.store().sizeBytes();
        text.gauge("etcd_mvcc_db_total_size_in_bytes", "The size of the store on disk", size);
        text.gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "The estimated size of the store without deleted data",
                backend.store().sizeInUseBytes());
        text.gauge("etcd_server_quota_backend_bytes", "The size of the store at which puts are rejected", quota(size));
        text.histogram(
                "etcd_disk_wal_fsync_duration_seconds", "", "Time to write and sync the log", node.syncs.counts());
        text.counter("etcd_disk_wal_write_bytes_total", "Bytes written to the log", node.logBytes.sum());
        text.histogram(
                "etcd_disk_backend_commit_duration_seconds",
                "",
                "Time to apply a batch of entries and write it to the store",
                node.applies.counts());
    }

    /** Alerts divide by the quota, so it must not be 0. Without one, the disk is the limit. */
    private double quota(long size) {
        long quota = backend.quotaBytes();
        if (quota > 0) {
            return (double) quota;
        }
        StorageSpace space = backend.node().status().disk().space();
        return space.isUnlimited()
                ? Double.POSITIVE_INFINITY
                : (double) (size + Math.max(0, space.usableBytes() - space.reserveBytes()));
    }

    private void writeKeys() {
        KeyValueStore store = backend.store();
        text.gauge("etcd_debugging_mvcc_keys_total", "The number of keys", store.keyCount());
        text.gauge("etcd_debugging_mvcc_current_revision", "The current revision", store.revision());
        text.gauge(
                "etcd_debugging_mvcc_compact_revision", "The revision of the last compaction", store.compactRevision());
        text.counter(
                "etcd_mvcc_put_total", "Applied puts", store.appliedCounts().puts());
        text.counter(
                "etcd_mvcc_delete_total",
                "Applied deletions of a key or range",
                store.appliedCounts().deletes());
        text.gauge(
                "etcd_debugging_mvcc_watcher_total",
                "The number of watches",
                store.watches().count());
        text.gauge(
                "etcd_debugging_mvcc_slow_watcher_total",
                "Watches that still deliver the history before their start, or lag by more than 128 events",
                store.watches().slowCount());
        text.counter(
                "etcd_debugging_mvcc_events_total",
                "Events delivered to watches",
                store.watches().deliveredEvents());
    }

    private void writeLeases(LeaderCounts.Leases asLeader) {
        AppliedCounts applied = backend.store().appliedCounts();
        text.counter("etcd_debugging_lease_granted_total", "Granted leases", applied.grantedLeases());
        text.counter("etcd_debugging_lease_revoked_total", "Revoked or expired leases", applied.revokedLeases());
        text.counter("etcd_debugging_lease_renewed_total", "Renewals while this member led", asLeader.renewed());
        text.counter(
                "etcd_debugging_server_lease_expired_total",
                "Leases that expired while this member led",
                asLeader.expired());
    }

    private void writePeers(Map<NodeId, NodeMeasurements.Peer> peers) {
        String local = label("Local", backend.clusterView().self());
        peers.forEach((id, peer) -> text.flag(
                "etcd_network_active_peers",
                local + "," + label("Remote", id),
                "1 if this member is connected to the peer",
                peer.connected()));
        peers.forEach((id, peer) -> text.counter(
                "etcd_network_peer_sent_bytes_total", label("To", id), "Bytes sent to the peer", peer.sentBytes()));
        peers.forEach((id, peer) -> text.counter(
                "etcd_network_peer_received_bytes_total",
                label("From", id),
                "Bytes from the peer",
                peer.receivedBytes()));
        peers.forEach((id, peer) -> text.counter(
                "etcd_network_peer_sent_failures_total",
                label("To", id),
                "Messages for the peer that could not be sent",
                peer.droppedMessages()));
        peers.forEach((id, peer) -> text.histogram(
                "etcd_network_peer_round_trip_time_seconds",
                label("To", id),
                "Time until the response to a heartbeat, once a second while this member leads",
                peer.roundTrips().counts()));
    }
}
