package io.jangada.testkit.sim;

/** The events of hosts that a simulation counts, to prove that they were tested. */
public enum HostEvent {
    /** One sync of a shared log has made the writes of several groups durable. */
    SYNC_SHARED,
    /** A shared log has released an old segment. */
    SEGMENT_RECLAIMED,
    /** A shared log has copied entries from an old segment to its end. */
    RECORD_MOVED,
    /** A host has started with so many groups that most tables of its log list only a part of them. */
    CROWDED_LOG,
    /** The power has failed between a write of a shared log and its sync. */
    WRITE_INTERRUPTED,
    /** A sync of a shared log has taken very long. */
    SYNC_STALLED,
    /** A host has restarted because a sync of its log had failed. */
    STOPPED_BY_FAILED_SYNC,
    /** A write to a shared log has waited because its disk was full. */
    WAITED_FOR_SPACE,
    /** Sectors of a shared log were damaged. */
    LOG_DAMAGED,
    /** A further group has found that entries are missing at the end of its log. */
    LOST_END_FOUND,
    /** A further group has found a gap in its log. */
    GAP_FOUND,
    /** A replica of a further group has repaired all missing data. */
    REPLICA_REPAIRED,
    /** A further group has acknowledged a command. */
    COMMAND_ACKNOWLEDGED,
    /** A further group has answered a linearizable read. */
    READ_ANSWERED,
    /** A replica of a further group has received a snapshot. */
    SNAPSHOT_INSTALLED,
    /** A voter was replaced by a replica on another host. */
    REPLICA_MOVED,
    /** The replica of a voter was deleted before its member was removed. */
    VOTER_DELETED,
    /** A replica has become a voter on a host that had deleted an earlier one. */
    REPLICA_RETURNED,
    /** A draining host has transferred a leadership. */
    LEADER_DRAINED,
    /** A host has transferred a leadership to spread the leaders. */
    LEADER_SPREAD,
    /** A host has rejected a request or dropped a message because of its memory limit. */
    MEMORY_EXHAUSTED,
    /** Sectors of a {@linkplain #CROWDED_LOG crowded log} were damaged. */
    CROWDED_LOG_DAMAGED,
    /** A node that was idle on its host has had all its commands right after a restart. */
    READ_AFTER_RESTART,
    /** A further group has received a stray copy of a message soon after a new connection or the start of a replica. */
    STRAY_RECEIVED,
    /** A returned replica has received such a copy, of a message from before its return. */
    STRAY_AFTER_RETURN,
    /** The state machine of a further group has taken very long. */
    APPLY_STALLED,
    /** A further group has paused within a turn. */
    TURN_PAUSED,
    /** The power has failed while a further group wrote a snapshot. */
    SNAPSHOT_INTERRUPTED,
    /** A further group has had a moment that attracts faults: an election or a new membership. */
    CRITICAL_MOMENT,
    /** A run of a host has ended with a compacted list of groups. */
    GROUP_LIST_COMPACTED,
    /** A sector of the list of groups was damaged. */
    GROUP_LIST_DAMAGED,
    /** A shared log has taken over the log of a single node. */
    FOLDER_CONVERTED,
    /** The power has failed during such a conversion. */
    CONVERSION_INTERRUPTED,
    /** A member of a further group has got a wrong address. */
    ADDRESS_MISTYPED,
    /** A host has started on a disk with little more than the reserve. */
    SMALL_DISK,
    /** The state machine of a further group has failed to restore a snapshot. */
    RESTORE_FAILED,
    /** A replica without a leader has learned the later members of its group from a host that has removed it. */
    MOVE_REPORTED
}
