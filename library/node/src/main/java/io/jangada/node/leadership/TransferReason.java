package io.jangada.node.leadership;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.node.duty.Turn;
import io.jangada.node.leadership.AutomaticTransfers.Search;
import java.util.concurrent.TimeUnit;

/** The problems for which a leader looks for a successor. A <em>timeout</em> is the longest election timeout. */
enum TransferReason {
    FULL_DISK {
        @Override
        boolean holds(Fitness own, Turn turn) {
            return !turn.raft().hasAmpleSpace();
        }

        // A voter with a full disk reports that it is unfit, but only if the transport carries reports.
        @Override
        boolean isSolvedBy(HeartbeatResponse report, Search search, Fitness own, Turn turn) {
            return report.delayNanos() >= 0 && report.lastLogIndex() >= search.probedIndex();
        }

        @Override
        String describe(Fitness own, Turn turn) {
            return "its disk is nearly full. Free space on it";
        }
    },

    /** No member has sent a copy of the entry, and only a follower can receive a snapshot. */
    UNREADABLE_ENTRY {
        @Override
        boolean holds(Fitness own, Turn turn) {
            return own.isBlocked(1, turn.nowNanos()) && own.awaitsUnreadableEntry();
        }

        // This leader cannot recover otherwise, so it also tries a voter whose transport carries no reports.
        @Override
        boolean isSolvedBy(HeartbeatResponse report, Search search, Fitness own, Turn turn) {
            return report.appliedIndex() < 0 || report.appliedIndex() > own.appliedIndex();
        }

        @Override
        String describe(Fitness own, Turn turn) {
            return "it cannot read an entry of its log, and needs a snapshot. Check its disk";
        }

        @Override
        int startPause(Fitness own, Turn turn) {
            return 3;
        }
    },

    /** The time as a follower counts too, so that a leadership that returns leaves again at once. */
    BLOCKED_STATE_MACHINE {
        private static final int TIMEOUTS = 10;

        @Override
        boolean holds(Fitness own, Turn turn) {
            return own.isBlocked(TIMEOUTS, turn.nowNanos());
        }

        @Override
        boolean isSolvedBy(HeartbeatResponse report, Search search, Fitness own, Turn turn) {
            return report.appliedIndex() >= own.dueIndex();
        }

        @Override
        String describe(Fitness own, Turn turn) {
            return "its state machine has applied nothing after entry " + own.appliedIndex() + " for at least "
                    + TimeUnit.NANOSECONDS.toMillis(TIMEOUTS * turn.electionNanos())
                    + " ms. Find the call that blocks, or restart this node";
        }
    },

    /** The process or the disk is slow without overload. An overload would follow the leadership. */
    LIMPING {
        private static final int OVERLOAD_ENTRIES = 1_000;

        // The number of timeouts for which the node does not get its leadership back.
        private static final int REST = 60;

        @Override
        boolean holds(Fitness own, Turn turn) {
            RaftStatus status = turn.status();
            return own.slowness().isSlow(turn.nowNanos())
                    && !own.rejectsCommands(turn.nowNanos())
                    && status.lastIndex() - status.commitIndex() < OVERLOAD_ENTRIES;
        }

        @Override
        boolean isSolvedBy(HeartbeatResponse report, Search search, Fitness own, Turn turn) {
            return report.appliedIndex() >= search.previousIndex()
                    && own.slowness().isSlowerThan(report.delayNanos(), turn.nowNanos());
        }

        @Override
        String describe(Fitness own, Turn turn) {
            return own.slowness().describe(turn.nowNanos());
        }

        // A slow leader still works, so only the first repetition follows soon.
        @Override
        int startPause(Fitness own, Turn turn) {
            int timeouts = own.slowness().rests(turn.nowNanos()) ? REST : super.startPause(own, turn);
            own.slowness().restUntil(turn.nowNanos() + REST * turn.electionNanos());
            return timeouts;
        }
    };

    /** Returns whether this leader has the problem. */
    abstract boolean holds(Fitness own, Turn turn);

    /** Returns whether a report shows that its sender does not have the problem. */
    abstract boolean isSolvedBy(HeartbeatResponse report, Search search, Fitness own, Turn turn);

    /** Returns the cause and the remedy, for the log. */
    abstract String describe(Fitness own, Turn turn);

    /** Called at each attempt. Returns the number of timeouts until the next one. */
    int startPause(Fitness own, Turn turn) {
        return 10;
    }
}
