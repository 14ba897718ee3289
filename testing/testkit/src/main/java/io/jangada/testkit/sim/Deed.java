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
    /** A node has reported the position of a successful command. */
    POSITION_REPORTED,
    /** A leader has applied several commands of one call. */
    BATCH_APPLIED,
    /** A leader has applied thousands of commands of one call. */
    HUGE_BATCH_APPLIED,
    /** A barrier has ended successfully. */
    BARRIER_PASSED,
    /** A state machine has fired a timer. */
    TIMER_FIRED,
    /** A command of a session has succeeded. */
    SESSION_COMMAND,
    /** A session that must keep the order has got a command while an earlier one was in progress. */
    SESSION_PIPELINED,
    /** A session table has answered a repeated command with its stored result. */
    SESSION_DUPLICATE,
    /** A session table has rejected a command, because its session had ended. */
    SESSION_EXPIRED,
    /** A durable state machine has started with stored sessions. */
    SESSIONS_RECOVERED,
    /** A status listener was called. */
    STATUS_REPORTED,
    /** An observer has received an event. */
    EVENT_OBSERVED,
    /** A metrics listener has received a change of the role. */
    ROLE_MEASURED,
    /** A node has reported its progress and its contact with the leader. */
    NODE_INSPECTED,
    /** A running node has changed its settings. */
    RECONFIGURED,
    /** A node has rejected an unsafe change of its settings. */
    RECONFIGURATION_REJECTED,
    /** A snapshot was exported and read. */
    SNAPSHOT_EXPORTED,
    /** A call has replaced the state by a backup. */
    BACKUP_RESTORED,
    /** A restored backup has had the session of another client, with the id of an open one. */
    FOREIGN_SESSION_RESTORED,
    /** A restore has ended while its deciding entry was in the log. */
    RESTORE_OUTCOME_UNKNOWN,
    /** A restore has failed on a checksum or at the end of its stream. */
    DAMAGED_BACKUP_REJECTED,
    /** A state machine has rejected a backup. */
    TRIAL_FAILED,
    /** A durable state machine has started with the state of a trial. */
    TRIAL_RECOVERED,
    /** A node was closed. */
    NODE_CLOSED,
    /** A node that was idle before its crash has answered a read with all its commands right after its start. */
    READ_AFTER_RESTART,
    /** A state machine has started with a state from its own storage. */
    STATE_RECOVERED,
    /** A state machine has applied several commands with one call. */
    COMMANDS_APPLIED_TOGETHER,
    /** A node that has lost its data was rejected, or has stopped itself. */
    WIPED_REFUSED,
    /** After a membership change, the nodes that have their data were no majority. The group did not recover. */
    GROUP_LOST,
    /** A bare majority has executed commands. */
    BARE_MAJORITY_SERVED,
    /** No bare majority was chosen, because the nodes that have their data were no majority. */
    NO_HEALTHY_MAJORITY,
    /** A witness was elected. */
    WITNESS_ELECTED,
    /** A witness that has joined became a voter. */
    WITNESS_PROMOTED,
    /** A member with the priority {@code NEVER_LEADS} was elected. */
    NEVER_LEADS_ELECTED,
    /** The group had an identity at the end of the run. */
    GROUP_IDENTIFIED,
    /** A node has learned of its removal without the entry that removes it. */
    LATE_REMOVAL,
    /** A node has restarted with the last release instead of this one. */
    ROLLBACK,
    /** A node has restarted with this release instead of the last one. */
    UPGRADE,
    /** A node has found that all members run this release. */
    RELEASE_CONFIRMED,
    /** A transport has reported a stopped peer as unreachable. */
    REPORTED_DEAD,
    /** A transport has reported a running peer as unreachable. */
    WRONGLY_REPORTED_DEAD,
    /** A commit notice has waited for the next message. */
    NOTICE_DELAYED,
    /** A write has waited because its disk was full. */
    WAITED_FOR_SPACE,
    /** A leader has transferred its leadership before it was closed. */
    TRANSFER_BEFORE_CLOSE,
    /** Several members have had equal digests in a requested comparison. */
    STATES_COMPARED,
    /** All members have reported the versions of their state machines. */
    VERSION_CONFIRMED
}
