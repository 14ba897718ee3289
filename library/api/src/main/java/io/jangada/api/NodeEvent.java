package io.jangada.api;

import io.jangada.api.NodeStatus.Health;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.SnapshotMeta;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An event that a node reports to its observers. See {@link RaftNode#observe}.
 *
 * <p>Later versions may add events, so ignore unknown ones.
 */
public interface NodeEvent {

    /** An event about elections: the role, the term and the leader. */
    interface Leadership extends NodeEvent {
        /** Returns the term of the node after the event. */
        long term();
    }

    /** The node has another role. */
    record RoleChanged(RoleName role, RoleName previous, long term) implements Leadership {}

    /** The node has moved to a higher term. */
    record TermChanged(long term) implements Leadership {}

    /**
     * The node knows another leader, or the same one in a higher term.
     *
     * @param leader the leader, or {@link NodeId#NONE} if the node has lost contact with it
     */
    record LeaderChanged(NodeId leader, long term) implements Leadership {}

    /**
     * Another node has requested a vote.
     *
     * @param term the term of the node after the request
     */
    record VoteRequested(NodeId candidate, long term) implements Leadership {}

    /** Another membership is in force. It may not be committed yet. */
    record MembershipChanged(MembershipAt membership, MembershipAt previous) implements NodeEvent {}

    /**
     * The node was removed from its group. It rejects all requests.
     *
     * @param membership the latest membership in its log. It still contains the node if that was absent at its removal
     */
    record Removed(MembershipAt membership) implements NodeEvent {}

    /** An event about the contact of a leader with another member. Only the leader reports these events. */
    interface Contact extends NodeEvent {
        NodeId member();
    }

    /**
     * A member has not answered for the shortest election timeout.
     *
     * @param unheardFor the time since the latest message that the member has answered, or since the election
     */
    record ContactLost(NodeId member, Duration unheardFor) implements Contact {}

    /**
     * A member answers again.
     *
     * @param unheardFor the time for which it had not answered
     */
    record ContactResumed(NodeId member, Duration unheardFor) implements Contact {}

    /** An event about snapshots. */
    interface Snapshot extends NodeEvent {
        /** Returns the last entry that the snapshot covers. */
        long index();
    }

    /** The node has written a snapshot of its state machine, other than only for a backup. */
    record SnapshotTaken(SnapshotMeta snapshot, Duration duration) implements Snapshot {
        @Override
        public long index() {
            return snapshot.index();
        }
    }

    /** This leader has sent a snapshot to a member, which has stored it. */
    record SnapshotSent(NodeId member, long index) implements Snapshot {}

    /** The node has received and stored a complete snapshot. The state machine restores it next. */
    record SnapshotReceived(NodeId leader, SnapshotMeta snapshot) implements Snapshot {
        @Override
        public long index() {
            return snapshot.index();
        }
    }

    /**
     * A snapshot could not be written, sent or received. The node continues and tries again later.
     *
     * @param peer the member that sends or receives the snapshot; {@link NodeId#NONE} if the node could not write one
     */
    record SnapshotFailed(long index, NodeId peer, String reason) implements Snapshot {}

    /**
     * The node has failed or was closed.
     *
     * @param failure the reason; null unless {@code health} is {@code FAILED}
     */
    record HealthChanged(Health health, @Nullable Throwable failure) implements NodeEvent {}

    /** The disk has another {@link io.jangada.core.model.SpaceLevel}, or a stall has begun or ended. */
    record DiskChanged(DiskStatus disk) implements NodeEvent {}
}
