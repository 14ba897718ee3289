package io.jangada.testkit.sim;

/** Events that a simulation counts, in addition to writes and linearizable reads, to prove that they were tested. */
public enum Deed {
    /** A membership change was completed for its caller. */
    MEMBERSHIP_CHANGED,
    /** A membership change was rejected with a reason. */
    CHANGE_REFUSED,
    /** A membership was committed. */
    MEMBERSHIP_COMMITTED,
    /** A joint membership was committed. */
    JOINT_MEMBERSHIP,
    /** Leadership was transferred as requested. */
    TRANSFER_DONE,
    /** A leadership transfer has failed. */
    TRANSFER_FAILED,
    /** A leader has stepped down on request. */
    STEPPED_DOWN,
    /** A node has taken a snapshot of its own state. */
    SNAPSHOT_TAKEN,
    /** A node has received a snapshot from its leader. */
    SNAPSHOT_INSTALLED,
    /** The receiver of a snapshot already had some of its files. */
    SNAPSHOT_FILES_PASSED_OVER,
    /** A node has compacted its log up to its own snapshot. */
    COMPACTION,
    /** A node has reset its log to start after a snapshot. */
    LOG_RESET,
    /** A read at lease level was answered. */
    LEASE_READ,
    /** A read of limited age was answered. */
    BOUNDED_READ,
    /** A read of any age was answered. */
    LOCAL_READ,
    /** The checked group has become idle on its hosts. */
    GROUP_IDLE,
    /** Another group on the hosts has become idle. */
    FURTHER_GROUP_IDLE,
    /** A host with the leader of an idle group has stopped. */
    IDLE_LEADER_STOPPED,
    /** A group was removed from a host. */
    FURTHER_GROUP_REMOVED,
    /** The power has failed while a host created or removed a group. */
    HOST_CALL_INTERRUPTED,
    /** A node that has lost its data was rejected, or has stopped itself. */
    WIPED_REFUSED,
    /** A node lost its data during a membership change, so no majority was left. The group cannot recover. */
    GROUP_LOST
}
