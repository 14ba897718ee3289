package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.model.SpaceLevel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Detects that this follower has stopped at an entry for which its disk has no space. It can then complete no read and
 * no deletion. Only the leader knows the end of the log, so the follower tests itself with read barriers.
 */
final class FullDiskLag {
    private final RaftNode<?> node;
    private final ClusterRequests<?> requests;
    private final Duration patience;
    private CompletableFuture<?> probe = CompletableFuture.completedFuture(null);
    private volatile boolean behind;

    FullDiskLag(RaftNode<?> node, ClusterRequests<?> requests, Duration patience) {
        this.node = node;
        this.requests = requests;
        this.patience = patience;
    }

    /** Starts the next test if one is necessary. Call this regularly, on the thread of the timer. */
    void check(ScheduledExecutorService timer) {
        NodeStatus status = node.status();
        // Without a leader, no other member has anything better to offer.
        if (status.raft().leads() || status.raft().leader().isNone()) {
            behind = false;
        } else if (probe.isDone() && (behind || status.disk().space().level() == SpaceLevel.EXHAUSTED)) {
            probe = requests.urgentBarrier(requests.deadlineAfter(patience), timer)
                    .whenComplete((index, failure) -> behind = failure != null);
        }
    }

    /** Returns whether the last test has failed. Thread-safe. */
    boolean isBehind() {
        return behind;
    }
}
