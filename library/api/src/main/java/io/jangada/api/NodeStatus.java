package io.jangada.api;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * An immutable description of a node at one moment.
 *
 * @param health whether the node is running
 * @param raft its role, term, leader, membership and log, and the entries that a damaged log lacks
 * @param appliedIndex the index of the last entry that the state machine has applied; 0 if there is none
 * @param failure the reason why the node stopped; null unless {@code health} is {@code FAILED}
 * @param disk the condition of the disk that holds its log
 * @param removed whether the node was removed from its group. It then rejects all requests
 * @param rejectedBy a peer whose existing group does not know this node with its empty data folder, or
 *     {@link NodeId#NONE}. The node then rejects all requests, and does not found a second group
 * @param waitingFor the reason why the node is not {@link #ready} yet, and what to do; otherwise null
 * @param divergence the suspects of earlier comparisons, until they are equal again, rebuilt or removed; otherwise null
 */
public record NodeStatus(
        Health health,
        RaftStatus raft,
        long appliedIndex,
        @Nullable Throwable failure,
        DiskStatus disk,
        boolean removed,
        NodeId rejectedBy,
        @Nullable String waitingFor,
        @Nullable StateComparison divergence) {
    /** Creates the status of a node that knows of no divergence. */
    public NodeStatus(
            Health health,
            RaftStatus raft,
            long appliedIndex,
            @Nullable Throwable failure,
            DiskStatus disk,
            boolean removed,
            NodeId rejectedBy,
            @Nullable String waitingFor) {
        this(health, raft, appliedIndex, failure, disk, removed, rejectedBy, waitingFor, null);
    }

    /** Creates the status of a node that no peer rejects and that waits for nothing. */
    public NodeStatus(
            Health health,
            RaftStatus raft,
            long appliedIndex,
            @Nullable Throwable failure,
            DiskStatus disk,
            boolean removed) {
        this(health, raft, appliedIndex, failure, disk, removed, NodeId.NONE, null);
    }

    /** Creates the status of a node that was not removed from its group. */
    public NodeStatus(Health health, RaftStatus raft, long appliedIndex, @Nullable Throwable failure, DiskStatus disk) {
        this(health, raft, appliedIndex, failure, disk, false);
    }

    /** Creates the status of a node with {@link DiskStatus#WELL}. */
    public NodeStatus(Health health, RaftStatus raft, long appliedIndex, @Nullable Throwable failure) {
        this(health, raft, appliedIndex, failure, DiskStatus.WELL);
    }

    /**
     * Returns whether a deployment may stop the next member. This node then votes, and has a leader and an intact log.
     * Since its start, it has applied the entries that the leader had committed, and has passed a comparison of the
     * states if one is possible. Later lag does not end the readiness.
     */
    public boolean ready() {
        return health == Health.RUNNING
                && waitingFor == null
                && !(divergence != null && divergence.decided() && isSuspect(raft.self()))
                && raft.damage().isNone()
                && !raft.leader().isNone()
                && raft.currentMembership().isVoter(raft.self());
    }

    /** Returns whether the {@link #divergence} names this member. */
    public boolean isSuspect(NodeId member) {
        return divergence != null && divergence.suspects().contains(member);
    }

    /** The states of a node's life. */
    public enum Health {
        /** The node takes part in its group. */
        RUNNING,
        /**
         * The node has stopped because a write to its disk failed, its state machine threw an exception or differs from
         * the majority, an invariant was violated, or one of its threads had an error, such as a full heap. It rejects
         * all requests. Remove the cause and start it again.
         */
        FAILED,
        /** The node was closed. */
        CLOSED
    }
}
