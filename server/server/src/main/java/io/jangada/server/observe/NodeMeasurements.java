package io.jangada.server.observe;

import io.jangada.api.MetricsListener;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.server.api.call.Backend;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.measure.DurationHistogram;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The measurements of the node that etcd's metrics and the console need. Thread-safe. */
final class NodeMeasurements implements MetricsListener {
    /** The default of etcd's {@code warning-apply-duration}. */
    static final long SLOW_APPLY_NANOS = 100_000_000;

    final DurationHistogram syncs = DurationHistogram.forDisks();
    final DurationHistogram applies = DurationHistogram.forDisks();
    final LongAdder logBytes = new LongAdder();
    final LongAdder slowApplies = new LongAdder();
    final LongAdder lateHeartbeats = new LongAdder();

    private final ClusterView clusterView;
    private final long maxHeartbeatGapNanos;
    private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();

    private volatile @Nullable Download download;

    /** After the construction, only the event loop uses these fields. */
    private boolean leads;

    private boolean ledInLastTurn;
    private long lastTurnNanos;

    /** The latest totals of another member. */
    record Peer(
            boolean connected,
            long sentBytes,
            long receivedBytes,
            long droppedMessages,
            DurationHistogram roundTrips) {}

    /** The progress of a snapshot from the leader. */
    record Download(long receivedBytes, long totalBytes) {}

    NodeMeasurements(Backend backend) {
        this.clusterView = backend.clusterView();
        this.maxHeartbeatGapNanos = 2 * backend.timing().heartbeatIntervalNanos();
        this.leads = backend.node().status().raft().leads();
    }

    @Override
    public void entriesWritten(int entries, long bytes, long writeNanos, long syncNanos) {
        // If the log bypasses the file cache, the write waits for the disk too. In etcd, only the sync does.
        syncs.record(writeNanos + syncNanos);
        logBytes.add(bytes);
    }

    @Override
    public void entriesApplied(long entries, long nanos) {
        download = null;
        applies.record(nanos);
        if (nanos > SLOW_APPLY_NANOS) {
            slowApplies.increment();
        }
    }

    @Override
    public void snapshotReceiving(long receivedBytes, long totalBytes) {
        download = new Download(receivedBytes, totalBytes);
    }

    /** Returns the progress of the latest snapshot; null if this member has applied entries since then. */
    @Nullable
    Download download() {
        return download;
    }

    @Override
    public void roleChanged(RoleName role, long term) {
        leads = role == RoleName.LEADER;
    }

    /** The loop of a leader turns for each heartbeat. So a long time between two turns has delayed one to each peer. */
    @Override
    public void loopWorked(long nanos) {
        if (leads || ledInLastTurn) {
            long now = System.nanoTime();
            if (ledInLastTurn && now - lastTurnNanos > maxHeartbeatGapNanos) {
                lateHeartbeats.add(peers.size());
            }
            lastTurnNanos = now;
            ledInLastTurn = leads;
        }
    }

    @Override
    public void trafficMeasured(long sentBytes, long receivedBytes, long droppedMessages, long decodingNanos) {
        peers.keySet().removeIf(id -> !clusterView.currentMembership().isMember(id));
    }

    @Override
    public void peerMeasured(
            long peer, boolean connected, long sentBytes, long receivedBytes, long dropped, long roundTripNanos) {
        NodeId id = NodeId.of(peer);
        if (clusterView.currentMembership().isMember(id)) {
            Peer before = peers.get(id);
            DurationHistogram roundTrips = before == null ? DurationHistogram.forRoundTrips() : before.roundTrips();
            if (roundTripNanos >= 0) {
                roundTrips.record(roundTripNanos);
            }
            peers.put(id, new Peer(connected, sentBytes, receivedBytes, dropped, roundTrips));
        }
    }

    /** Returns the other members, in the order of their IDs. */
    Map<NodeId, Peer> peers() {
        return new TreeMap<>(peers);
    }
}
