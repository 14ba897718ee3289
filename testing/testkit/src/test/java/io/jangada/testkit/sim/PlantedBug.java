package io.jangada.testkit.sim;

import java.util.List;
import java.util.Set;

/**
 * Bugs to inject into a node. The simulator must detect each one with one of the given checkers. A bug is either a file
 * of source changes in {@code sim-bugs} or a wrapper in {@link PlantedBugFactory}.
 */
enum PlantedBug {
    /** The disk reports success for a sync without writing. */
    SYNC_THAT_DOES_NOTHING("PromiseDurability", "CommittedIsDurable"),
    /** A sync writes only the data before the last write, so messages are sent one write too early. */
    SYNC_THAT_COMES_LATE("PromiseDurability", "CommittedIsDurable"),
    /** Term and vote are not written. */
    VOTE_NOT_WRITTEN("PromiseDurability"),
    /** After a restart, the log is empty. */
    AMNESIA_AFTER_RESTART("CommittedIsDurable", "MonotonicProgress", "DurableStream", "OneVotePerTerm", "NoFailure"),
    /** A candidate counts rejections as votes. */
    REFUSAL_COUNTED_AS_VOTE("MembershipSafety", "ElectionSafety", "LeaderCompleteness"),
    /** A leader treats a rejected append as accepted. */
    REFUSAL_COUNTED_AS_MATCH("CommittedIsDurable", "NoFailure"),
    /** A follower treats all received entries as committed. */
    COMMIT_TAKEN_TOO_FAR("CommittedIsDurable"),
    /** Entries are changed in the network, although a transport must not do this. */
    ENTRY_ALTERED_ON_THE_WAY("LogMatching"),
    /** The state machine of one node computes different results. */
    STATE_MACHINE_THAT_DIVERGES("StateMachineSafety"),
    /** The state machine of one node skips some commands. */
    STATE_MACHINE_THAT_SKIPS("StateMachineSafety", "ClientPromises", "FreshReads", "Liveness"),
    /** Linearizable reads are answered at once, without confirming the leadership. */
    READ_WITHOUT_A_ROUND("LeadershipConfirmed", "FreshReads", "Linearizability"),
    /** Commands are acknowledged before they are executed. */
    ACKNOWLEDGED_AT_ONCE("ClientPromises"),
    /** A command is repeated although its outcome is unknown. */
    PROPOSED_TWICE("ClientPromises"),
    /** A leader counts the copies of learners as copies of voters. */
    LEARNER_COUNTED_AS_VOTER("CommittedIsDurable", "NoFailure"),
    /** A node that has lost its data is accepted under its old ID. */
    OLD_IDENTITY_ACCEPTED(
            "OneVotePerTerm",
            "CommittedIsDurable",
            "LeaderCompleteness",
            "ElectionSafety",
            "LogMatching",
            "NoFailure",
            "ClientPromises"),
    /** A state machine loses a register when it restores a snapshot. */
    RESTORE_LOSES_A_KEY("Linearizability"),
    /** A store returns a snapshot with changed content. */
    SNAPSHOT_WITH_A_CHANGED_BIT("StateMachineSafety"),
    /** A store has lost its snapshots after a restart. */
    FORGOTTEN_SNAPSHOTS(
            "CommittedIsDurable", "Recovery", "MembershipSafety", "SnapshotSafety", "NoFailure", "Liveness"),
    /** Snapshots have a membership that is not the one at their index. */
    SNAPSHOT_WITH_ANOTHER_MEMBERSHIP("SnapshotSafety"),
    /** A leader uses its lease without a time limit. */
    LEASE_WITHOUT_END("LeadershipConfirmed", "FreshReads", "Linearizability"),
    /** The protocol reads its clock once per turn, and uses this time for all events in the turn. */
    CLOCK_READ_ONCE_A_TURN("LeasePromises", "LeadershipConfirmed", "FreshReads", "Linearizability"),
    /** After a restart, a node votes although it may have supported a leader whose lease has not ended. */
    PROMISE_ENDED_BY_A_RESTART("LeasePromises", "LeadershipConfirmed", "FreshReads", "Linearizability"),
    /** A leader does not detect that it has accepted a command before. */
    COMMAND_TAKEN_AGAIN("ClientPromises"),
    /** Reads of limited age are answered from states of any age. */
    BOUNDED_READ_WITHOUT_BOUND("FreshReads"),
    /**
     * A damaged log reports neither its missing entries nor the intact ones after the gap, and simply ends there. A
     * leader that has counted the missing entries is not notified and does not send them again.
     */
    DAMAGE_CUT_SILENTLY(
            "LeaderCompleteness", "CommittedIsDurable", "DurableStream", "NoFailure", "MembershipSafety", "Liveness"),
    /** A node with a damaged log votes as if it had never acknowledged the missing entries. */
    PROMISES_FORGOTTEN("LeaderCompleteness", "CommittedIsDurable", "DurableStream"),
    /** A host keeps reporting contact with a host that has stopped, so idle followers start no election. */
    HOST_THAT_KEEPS_CONTACT("Liveness"),
    /** A host does not report a new node to the host of its idle leader. */
    WAITING_NODE_NOT_REPORTED("Liveness"),
    /** A write that a power failure has interrupted counts as acknowledged in votes. */
    TORN_WRITE_COUNTED_AS_ACKNOWLEDGED("Liveness"),
    /** A member with the priority {@code NEVER_LEADS} does not stand for election, even with the longest log. */
    NEVER_LEADS_NEVER_STANDS("Liveness"),
    /** After a late append, a witness compacts entries that a full voter lacks. */
    WITNESS_COMPACTS_ON_ANY_OFFER("WitnessRetention"),
    /** A leader compacts its log past the snapshot that it is sending. */
    LOG_COMPACTED_DURING_A_TRANSFER("Liveness"),
    /** A heartbeat commits entries of a damaged log that the follower has not compared with the leader's. */
    HEARTBEAT_COMMITS_A_REPAIRED_LOG("FollowerCommits", "StateMachineSafety"),
    /** The only voter leads right after its restart, during the lease of the previous leader. */
    ONLY_VOTER_IGNORES_A_LEASE("LeasePromises", "LeadershipConfirmed", "FreshReads", "Linearizability"),
    /** A leader accepts a request again after it has forgotten the run of its sender. */
    CLOSED_RUN_FORGOTTEN("ClientPromises"),
    /** A leader commits an entry of an earlier term by counting its copies. */
    OLD_TERM_COMMITTED_BY_COUNTING("CommittedByOwnTerm"),
    /** A group gets an identity although a member cannot read it. */
    IDENTITY_SENT_TO_AN_OLD_VERSION("Compatibility"),
    /** A barrier waits only for the first of the batches that are queued together. */
    BARRIER_MISSES_A_BATCH("BarrierPromises"),
    /** The commands of a batch take effect from the last to the first. */
    BATCH_IN_REVERSE_ORDER("BatchOrder"),
    /** The futures of a batch have the results of other commands. */
    RESULTS_OF_OTHER_COMMANDS("ClientPromises"),
    /** The position of each command has term 1. */
    POSITION_OF_THE_FIRST_TERM("CallResults"),
    /** A command has the request timeout of its node instead of its own. */
    TIMEOUT_IGNORED("Deadlines"),
    /** The session table takes a repeated command for a new one. */
    REPETITION_NOT_RECOGNIZED("ClientPromises"),
    /** A status listener misses the first change after it was added. */
    STATUS_CHANGE_LOST("ListenerPromises", "Liveness"),
    /** A status listener is called after its removal. */
    LISTENER_NOT_REMOVED("ListenerPromises"),
    /** A node does not report its contact with the leader. */
    CONTACT_NOT_RECORDED("CallResults"),
    /** A change of the settings keeps the previous request timeout. */
    SETTING_NOT_CHANGED("Reconfiguration"),
    /** An exported snapshot lacks its last byte. */
    EXPORT_WITHOUT_ITS_END("CallResults"),
    /** A closed node continues to run. */
    CLOSE_THAT_DOES_NOTHING("ClosePromises"),
    /** A leader writes a time that its clock has not reached. */
    TIMERS_FIRE_EARLY("TimerPromises"),
    /** A leader never writes its time. */
    TIMERS_NEVER_FIRE("Liveness"),
    /** After a restart, a node applies the last entry of a durable state machine again. */
    ENTRY_APPLIED_AGAIN("StateMachineSafety"),
    /** A restore reports that it had no effect, although its deciding entry is in the log. */
    FAILED_RESTORE_TAKES_EFFECT("RestorePromises"),
    /** The leader acknowledges commands while it reads a backup, which then discards them. */
    COMMANDS_ACCEPTED_IN_A_RESTORE("RestorePromises"),
    /** The state machine keeps the half-restored state of a backup that it has rejected. */
    TRIAL_NOT_UNDONE("StateMachineSafety", "FreshReads", "ClientPromises"),
    /** A starting node ignores the commit index on its disk, and waits for a leader. */
    COMMIT_INDEX_NOT_RECOVERED("RestartReads"),
    /** A shared log releases a segment in which a group still has entries. */
    SEGMENT_OF_ANOTHER_GROUP_RECLAIMED("DurableStream", "Recovery", "NoFailure", "Liveness"),
    /** A shared log omits a sync that several groups wait for. */
    SHARED_SYNC_SKIPPED("DurableStream"),
    /** The protocol takes a replica that has returned to its host for the deleted one. */
    RETURNED_REPLICA_TAKEN_FOR_THE_FIRST("NoFailure", "OneVotePerTerm", "LeaderCompleteness", "Liveness"),
    /** Vote requests are lost, so no leader is elected. */
    NO_ELECTIONS("Liveness");

    private final String expected;

    /** Creates a bug that one of these checkers must report. */
    PlantedBug(String... promises) {
        this.expected = String.join(",", promises);
    }

    /** Returns whether the bug can have an effect with this plan. */
    boolean canShow(FaultPlan plan) {
        return switch (this) {
            case OLD_IDENTITY_ACCEPTED ->
                plan.has(Fault.WIPE)
                        && plan.has(Activity.INCARNATIONS)
                        && !plan.has(Activity.WITNESSES)
                        && !plan.has(Activity.MIXED_VERSIONS)
                        && !plan.has(Activity.HOSTS)
                        && (plan.nodes() == 3 || plan.nodes() == 5);
            case CLOCK_READ_ONCE_A_TURN -> plan.has(Fault.PAUSE_IN_TURN) && plan.has(Activity.LEASE_READS);
            case PROMISE_ENDED_BY_A_RESTART, LEASE_WITHOUT_END -> plan.has(Activity.LEASE_READS);
            case HOST_THAT_KEEPS_CONTACT -> plan.has(Activity.HOSTS) && plan.has(Activity.BARE_MAJORITY);
            case WAITING_NODE_NOT_REPORTED ->
                plan.has(Activity.HOSTS) && plan.operations().spares() > 0;
            case COMMAND_TAKEN_AGAIN -> plan.has(Fault.DUPLICATE);
            case TORN_WRITE_COUNTED_AS_ACKNOWLEDGED -> plan.has(Fault.CRASH_ALL_IN_WRITE);
            case NEVER_LEADS_NEVER_STANDS -> plan.has(Activity.NEVER_LEADS) && plan.has(Activity.BARE_MAJORITY);
            case WITNESS_COMPACTS_ON_ANY_OFFER ->
                plan.has(Activity.WITNESSES)
                        && plan.has(Activity.SNAPSHOTS)
                        && plan.has(Fault.STRAY)
                        && plan.has(Fault.CRASH_ALL_IN_WRITE)
                        && plan.nodes() > 2;
            case LOG_COMPACTED_DURING_A_TRANSFER -> plan.has(Activity.SLOW_SNAPSHOTS);
            case ONLY_VOTER_IGNORES_A_LEASE ->
                plan.has(Activity.LEASE_READS)
                        && plan.has(Activity.CHANGES)
                        && plan.has(Fault.CRASH_LOOP)
                        && plan.nodes() <= 2;
            case CLOSED_RUN_FORGOTTEN -> plan.has(Fault.STRAY) && plan.has(Fault.CRASH_LOOP) && plan.nodes() > 2;
            case IDENTITY_SENT_TO_AN_OLD_VERSION -> plan.has(Activity.MIXED_VERSIONS);
            case BARRIER_MISSES_A_BATCH -> plan.has(Activity.BATCHES) && plan.has(Activity.BARRIERS);
            case BATCH_IN_REVERSE_ORDER, RESULTS_OF_OTHER_COMMANDS -> plan.has(Activity.BATCHES);
            case POSITION_OF_THE_FIRST_TERM, TIMEOUT_IGNORED -> plan.has(Activity.SINGLE_COMMANDS);
            case REPETITION_NOT_RECOGNIZED -> plan.has(Activity.SESSIONS);
            case STATUS_CHANGE_LOST, LISTENER_NOT_REMOVED, CONTACT_NOT_RECORDED -> plan.has(Activity.LISTENERS);
            case SETTING_NOT_CHANGED -> plan.has(Activity.RECONFIGURATION);
            case EXPORT_WITHOUT_ITS_END -> plan.has(Activity.EXPORTS);
            case FAILED_RESTORE_TAKES_EFFECT -> plan.has(Activity.RESTORES);
            case COMMANDS_ACCEPTED_IN_A_RESTORE ->
                plan.has(Activity.RESTORES) && !plan.has(Activity.HOSTS) && !plan.has(Activity.CLOSES);
            case TRIAL_NOT_UNDONE -> plan.has(Activity.RESTORES) && !plan.has(Activity.WITNESSES);
            case CLOSE_THAT_DOES_NOTHING -> plan.has(Activity.CLOSES);
            case TIMERS_FIRE_EARLY, TIMERS_NEVER_FIRE -> plan.has(Activity.TIMERS);
            case COMMIT_INDEX_NOT_RECOVERED -> plan.has(Activity.LOCAL_READS) && !plan.has(Fault.FULL_DISK);
            case ENTRY_APPLIED_AGAIN -> plan.has(Activity.DURABLE_STATE);
            // A durable state machine would reveal the loss at the start.
            case DAMAGE_CUT_SILENTLY, PROMISES_FORGOTTEN -> !plan.has(Activity.DURABLE_STATE);
            default -> true;
        };
    }

    /** Returns the plan of this seed for this bug. */
    FaultPlan plan(long seed) {
        boolean damage =
                this == DAMAGE_CUT_SILENTLY || this == PROMISES_FORGOTTEN || this == HEARTBEAT_COMMITS_A_REPAIRED_LOG;
        if (this == OLD_IDENTITY_ACCEPTED) {
            return withOnly(Fault.WIPE, FaultPlan.of(seed));
        }
        if (this == SEGMENT_OF_ANOTHER_GROUP_RECLAIMED
                || this == SHARED_SYNC_SKIPPED
                || this == RETURNED_REPLICA_TAKEN_FOR_THE_FIRST) {
            return FaultPlan.onHosts(seed);
        }
        return damage ? FaultPlan.decaying(seed) : FaultPlan.of(seed);
    }

    /** Returns a plan whose other faults cannot interrupt the sequence that this fault starts. */
    private static FaultPlan withOnly(Fault fault, FaultPlan plan) {
        return new FaultPlan(
                plan.nodes(),
                plan.timing(),
                plan.limits(),
                Set.of(fault),
                plan.network(),
                plan.disk(),
                plan.faultIntervalNanos(),
                plan.chaosNanos(),
                0,
                plan.clients(),
                plan.keys(),
                plan.thinkNanos(),
                plan.maxPayloadBytes(),
                plan.operations(),
                plan.decay());
    }

    List<String> expected() {
        return List.of(expected.split(",", -1));
    }
}
