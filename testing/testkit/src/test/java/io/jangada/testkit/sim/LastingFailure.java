package io.jangada.testkit.sim;

import static io.jangada.testkit.sim.CalmGroup.MILLI;

import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import java.util.Set;

/** The failures of an {@link AvailabilityRun}. A seed draws the timing, the affected nodes and the details. */
enum LastingFailure {
    /**
     * Two members crash, at the same time or one after the other, and do not restart. Often the first one is the
     * leader.
     */
    TWO_CRASHES,
    /** Random links fail in both directions. Each node of some majority still reaches a majority. */
    PARTIAL_PARTITION,
    /** As {@link #PARTIAL_PARTITION}, and some links carry messages in one direction only. */
    ASYMMETRIC_PARTITION,
    /** The disk of the leader completes no further write. */
    HUNG_DISK,
    /** The disk of a follower has space for about 70 further commands. */
    FULL_DISK,
    /** One sync of a follower fails and loses its data. Later the power of that node fails. */
    FAILED_SYNC,
    /** A follower is removed while it is disconnected, and then reaches the members again. */
    UNNOTICED_REMOVAL,
    /** A follower returns after the clients have stopped and the leader has compacted its whole log. */
    RETURN_TO_AN_IDLE_GROUP,
    /** A follower of an idle group stands for election while its messages are lost. Then they arrive again. */
    RETURN_WITH_A_HIGHER_TERM,
    /** The leadership is to be transferred to a follower that has crashed. */
    TRANSFER_TO_A_STOPPED_NODE,
    /** Snapshots are requested faster than the leader writes them. */
    MANY_SNAPSHOT_REQUESTS,
    /** Three members restart with empty folders and unchanged settings. They must not found a second group. */
    ERASED_MAJORITY,
    /** The leader and a follower crash. The others are paused, and their election timers then expire together. */
    SIMULTANEOUS_TIMEOUTS,
    /** A follower with an outdated log deposes the leader. Copies of its requests arrive during each pre-vote. */
    OUTDATED_CANDIDATE,
    /** All links fail except those of one voter, which has the priority {@code NEVER_LEADS}. */
    ONLY_LINK_NEVER_LEADS,
    /** A member crashes, and the others restart. A new node, in most runs a witness, must replace that member. */
    REPLACEMENT_OF_A_DEAD_MEMBER,
    /** One change replaces the witness by a full member with a slow disk, and adds another witness. */
    SLOW_REPLACEMENT_OF_A_WITNESS,
    /** A member loses its data, is removed, and is added again under its old id. */
    WIPED_MEMBER_ADDED_AGAIN,
    /** The addition of a node reaches only that node. The next leader must add it again. */
    LOST_ADDITION,
    /** A disconnected leader appends commands and a membership, while the others remove it. It must learn that. */
    REMOVAL_OF_A_DISCONNECTED_LEADER,
    /** The state machine of a follower hangs while that node receives several snapshots and commands between them. */
    HUNG_STATE_MACHINE,
    /** The state machine of the leader hangs. Another member must lead. */
    HUNG_LEADER,
    /** Two followers need snapshots, and the leader takes many further ones between two chunks. */
    TWO_SLOW_TRANSFERS,
    /** Followers are paused within their turns, and receive reads of limited age during the pauses. */
    PAUSED_READERS,
    /** The leader loses its majority during a restore, and receives reads. */
    ISOLATION_IN_A_RESTORE,
    /** The process of the leader ends while commands are in flight, and most followers notice it. */
    KILLED_LEADER,
    /** Two followers repeatedly lose their connections, and report the leader as dead. */
    WRONG_REPORTS,
    /**
     * The process of the leader, which has the highest priority, is paused most of the time. Only one follower is fit.
     */
    LIMPING_LEADER,
    /** The disks of the leader and of all followers but one have less free space than their reserve. */
    FULL_LEADER,
    /** All processes are paused most of the time. */
    ALL_LIMP,
    /** The leader ends before a follower has its answers. That follower receives its commands in a snapshot. */
    UNANSWERED_IN_A_SNAPSHOT,
    /** The disk of the leader has damaged an applied entry that two returning followers need. */
    UNREADABLE_ENTRY,
    /** The disks of up to three members damage entries before these members have applied them. */
    UNREADABLE_UNAPPLIED_ENTRY,
    /** The disk of each member damages a different entry before that member has applied it. */
    UNREADABLE_ON_ALL_MEMBERS,
    /** The disk of the leader damages the only copy of an uncommitted entry. */
    UNREADABLE_UNCOMMITTED_ENTRY,
    /** Another program takes the last byte on the disk of the leader, and frees the space much later. */
    FILLED_DISK,
    /** The disks of two followers become exhausted, and later that of a third one. Deletions must still succeed. */
    EXHAUSTED_MAJORITY;

    /** Returns the limits of the group. Damage shows only in entries that have left the memory. */
    Limits limits() {
        return switch (this) {
            case UNREADABLE_ENTRY -> Limits.DEFAULT.withMaxTailBytes(1_000);
            case UNREADABLE_UNAPPLIED_ENTRY, UNREADABLE_ON_ALL_MEMBERS -> Limits.DEFAULT.withMaxTailBytes(1);
            default -> Limits.DEFAULT;
        };
    }

    /** Returns the faults that the nodes and the checkers must expect. */
    Set<Fault> faults() {
        return switch (this) {
            case FULL_DISK, FULL_LEADER, FILLED_DISK, EXHAUSTED_MAJORITY -> Set.of(Fault.FULL_DISK);
            case SIMULTANEOUS_TIMEOUTS, ALL_LIMP -> Set.of(Fault.PAUSE);
            case LIMPING_LEADER -> Set.of(Fault.PAUSE, Fault.FULL_DISK);
            case HUNG_STATE_MACHINE, HUNG_LEADER, PAUSED_READERS -> Set.of(Fault.PAUSE_IN_TURN);
            default -> Set.of();
        };
    }

    /** Returns the settings of the group. */
    Operations operations(SimRandom chance, long timeoutNanos) {
        boolean incarnations = switch (this) {
            case ERASED_MAJORITY, WIPED_MEMBER_ADDED_AGAIN, LOST_ADDITION, REMOVAL_OF_A_DISCONNECTED_LEADER -> true;
            case REPLACEMENT_OF_A_DEAD_MEMBER, SLOW_REPLACEMENT_OF_A_WITNESS -> chance.chance(0.5);
            default -> false;
        };
        int spares = switch (this) {
            case REPLACEMENT_OF_A_DEAD_MEMBER, LOST_ADDITION -> 1;
            case SLOW_REPLACEMENT_OF_A_WITNESS -> 3;
            default -> 0;
        };
        int chunkBytes = 512;
        boolean slow = this == TWO_SLOW_TRANSFERS;
        long bytesPerSecond =
                slow ? chunkBytes * 1_000L * MILLI / chance.between(timeoutNanos / 2, timeoutNanos) : 1_000_000;
        return new Operations(
                incarnations ? Set.of(Activity.INCARNATIONS) : Set.of(),
                spares,
                Long.MAX_VALUE,
                0,
                slow ? 3 * chunkBytes : 0,
                new SnapshotLimits(
                        this == UNREADABLE_ENTRY && chance.chance(0.5) ? 100_000 : 0, chunkBytes, bytesPerSecond),
                10);
    }

    /** Returns the size of a command. */
    int payloadBytes() {
        return switch (this) {
            // The small reserve of a simulated log must last from one measurement of the space to the next.
            case FULL_DISK -> 1_000;
            // A command must fill a whole block. Otherwise the next write repeats the bytes of a failed sync.
            case FAILED_SYNC -> 6_000;
            default -> 8;
        };
    }

    /** Returns the longest permitted time without a successful command, in longest election timeouts. */
    int maxGap() {
        return switch (this) {
            // The voter stands last, and serves only after its second election.
            case ONLY_LINK_NEVER_LEADS -> 6;
            // The group accepts no command while the leader reads the backup.
            case ISOLATION_IN_A_RESTORE -> 8;
            // The script forces an election, and its winner waits for a timeout before it steps down.
            case UNREADABLE_UNCOMMITTED_ENTRY -> 6;
            default -> 3;
        };
    }

    /** Prepares a group that has not started yet, and returns the action that starts the failure. */
    Runnable prepare(CalmGroup group) {
        BasicFailures basic = new BasicFailures(group);
        ElectionFailures elections = new ElectionFailures(group);
        MembershipFailures members = new MembershipFailures(group);
        StateFailures state = new StateFailures(group);
        return switch (this) {
            case TWO_CRASHES -> basic::crashTwo;
            case PARTIAL_PARTITION -> () -> basic.cutLinks(false);
            case ASYMMETRIC_PARTITION -> () -> basic.cutLinks(true);
            case HUNG_DISK -> () -> group.leader().holdJournal(true);
            case FULL_DISK -> () -> group.follower().fillDisk(70L * payloadBytes());
            case EXHAUSTED_MAJORITY -> basic::exhaustMajority;
            case FAILED_SYNC -> basic::failSync;
            case UNNOTICED_REMOVAL -> members::removeUnnoticed;
            case RETURN_TO_AN_IDLE_GROUP -> state::returnWhenIdle;
            case RETURN_WITH_A_HIGHER_TERM -> elections::returnWithHigherTerm;
            case TRANSFER_TO_A_STOPPED_NODE -> elections::transferToStoppedNode;
            case MANY_SNAPSHOT_REQUESTS -> state::requestManySnapshots;
            case ERASED_MAJORITY -> basic::eraseMajority;
            case SIMULTANEOUS_TIMEOUTS -> elections::expireTimersTogether;
            case OUTDATED_CANDIDATE -> elections::deposeByOutdatedCandidate;
            case ONLY_LINK_NEVER_LEADS -> elections::linkThroughNeverLeads;
            case REPLACEMENT_OF_A_DEAD_MEMBER -> members::replaceDeadMember;
            case SLOW_REPLACEMENT_OF_A_WITNESS -> members::replaceWitnessSlowly;
            case WIPED_MEMBER_ADDED_AGAIN -> members::addWipedMemberAgain;
            case LOST_ADDITION -> members::loseAddition;
            case REMOVAL_OF_A_DISCONNECTED_LEADER -> members::removeDisconnectedLeader;
            case HUNG_STATE_MACHINE -> state::hangStateMachine;
            case HUNG_LEADER -> state::hangStateMachineOfLeader;
            case TWO_SLOW_TRANSFERS -> state::transferSlowly;
            case UNREADABLE_ENTRY -> state::damageEntryOfLeader;
            case UNREADABLE_UNAPPLIED_ENTRY -> state::damageUnappliedEntries;
            case UNREADABLE_ON_ALL_MEMBERS -> state::damageAllLogs;
            case UNREADABLE_UNCOMMITTED_ENTRY -> state::damageUncommittedEntry;
            case PAUSED_READERS -> state::pauseReaders;
            case ISOLATION_IN_A_RESTORE -> state::isolateInRestore;
            case KILLED_LEADER -> new LeaderFailures(group)::kill;
            case UNANSWERED_IN_A_SNAPSHOT -> new LeaderFailures(group)::killAfterSnapshots;
            case FULL_LEADER -> new LeaderFailures(group)::fillDisks;
            // A follower counts as a fit successor only after it has kept up for a while.
            case FILLED_DISK -> () -> group.after(4, new LeaderFailures(group)::fillDiskCompletely);
            case WRONG_REPORTS -> new LeaderFailures(group)::reportWrongly;
            case LIMPING_LEADER, ALL_LIMP -> () -> new LeaderFailures(group).limp(this == ALL_LIMP);
        };
    }
}
