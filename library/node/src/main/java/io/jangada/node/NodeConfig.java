package io.jangada.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.core.config.RaftConfig;
import io.jangada.node.request.RequestArguments;
import java.time.Duration;

/**
 * The configuration of one node.
 *
 * @param raft the configuration of the protocol
 * @param group the group of this node, among those that share a transport
 * @param requestTimeout the time after which a request fails: a proposal with an unknown outcome, a read with a timeout
 * @param inboxCapacity the number of proposals, reads and messages that can wait, each counted separately; at least 16.
 *     Further requests are rejected and further messages dropped.
 * @param maxUnappliedEntries the number of committed entries that can wait for the state machine before proposals are
 *     rejected; at least 1
 * @param snapshots when the node takes snapshots
 */
public record NodeConfig(
        RaftConfig raft,
        GroupId group,
        Duration requestTimeout,
        int inboxCapacity,
        int maxUnappliedEntries,
        SnapshotPolicy snapshots) {

    public NodeConfig {
        requireNonNull(raft, "raft");
        requireNonNull(group, "group");
        requireNonNull(snapshots, "snapshots");
        RequestArguments.requirePositive("requestTimeout", requestTimeout);
        if (inboxCapacity < 16) {
            throw new IllegalArgumentException("inboxCapacity is " + inboxCapacity + "; it must be at least 16");
        }
        if (maxUnappliedEntries < 1) {
            throw new IllegalArgumentException(
                    "maxUnappliedEntries is " + maxUnappliedEntries + "; it must be at least 1");
        }
    }

    /** Creates a configuration with {@link SnapshotPolicy#DEFAULT}. */
    public NodeConfig(
            RaftConfig raft, GroupId group, Duration requestTimeout, int inboxCapacity, int maxUnappliedEntries) {
        this(raft, group, requestTimeout, inboxCapacity, maxUnappliedEntries, SnapshotPolicy.DEFAULT);
    }

    /**
     * Returns the default configuration: a request timeout of 5 s, an inbox capacity of 65,536, at most 50,000
     * unapplied entries, and {@link SnapshotPolicy#DEFAULT}.
     */
    public static NodeConfig of(RaftConfig raft) {
        return new NodeConfig(raft, GroupId.FIRST, Duration.ofSeconds(5), 1 << 16, 50_000);
    }

    /** Returns a copy for another of the groups that share a transport. */
    public NodeConfig withGroup(GroupId other) {
        return new NodeConfig(raft, other, requestTimeout, inboxCapacity, maxUnappliedEntries, snapshots);
    }

    /** Returns a copy with another configuration of the protocol. */
    NodeConfig withRaft(RaftConfig other) {
        return new NodeConfig(other, group, requestTimeout, inboxCapacity, maxUnappliedEntries, snapshots);
    }

    /** Returns a copy with another request timeout. */
    public NodeConfig withRequestTimeout(Duration timeout) {
        return new NodeConfig(raft, group, timeout, inboxCapacity, maxUnappliedEntries, snapshots);
    }

    /** Returns a copy with another snapshot policy. */
    public NodeConfig withSnapshots(SnapshotPolicy policy) {
        return new NodeConfig(raft, group, requestTimeout, inboxCapacity, maxUnappliedEntries, policy);
    }
}
