package io.jangada.verify.history;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.etcd.rpc.WatchResponse;

/** A bug that a simulated member can have, to prove that the simulation finds it. */
enum PlantedBug {
    NONE,
    /** The time of leases passes twice as fast as it should. */
    FAST_LEASES,
    /** Progress notifications do not wait for the next change. */
    HASTY_PROGRESS,
    /** A restored cluster starts no epoch, as with {@code --keep-revision}. */
    KEPT_REVISION,
    /** The jobs see no change of the term, so only the first election of a process gives leases their grace. */
    ONE_GRACE,
    /** A stream gets the error of its service unchanged, so also "no leader" although it requires none. */
    FINAL_STREAM_ERRORS;

    Status change(Status ofService, Status forClient) {
        return this == FINAL_STREAM_ERRORS ? ofService : forClient;
    }

    MessageLite change(MessageLite response) {
        if (this == HASTY_PROGRESS && response instanceof WatchResponse progress && progress.getWatchId() < 0) {
            WatchResponse.Builder hasty = progress.toBuilder();
            hasty.getHeaderBuilder().setRevision(progress.getHeader().getRevision() + 1);
            return hasty.build();
        }
        return response;
    }

    NodeStatus change(NodeStatus status) {
        if (this != ONE_GRACE) {
            return status;
        }
        RaftStatus raft = status.raft();
        raft = new RaftStatus(
                raft.self(),
                raft.role(),
                1,
                raft.leader(),
                raft.firstIndex(),
                raft.lastIndex(),
                raft.persistedIndex(),
                raft.commitIndex(),
                raft.snapshotIndex(),
                raft.membership(),
                raft.damage());
        return new NodeStatus(status.health(), raft, status.appliedIndex(), status.failure(), status.disk());
    }
}
