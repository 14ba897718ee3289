package io.jangada.testkit.sim;

import io.jangada.api.NodeStatus;
import io.jangada.api.ReadLevel;
import io.jangada.core.RaftStatus;

/**
 * Checks that a node that was idle for a second before its crash has all its applied commands after the restart. A
 * {@code LOCAL} read at the start must see them, without a leader.
 */
final class RestartReads {
    private static final long IDLE_NANOS = 1_000_000_000;

    private record Progress(long term, long firstIndex, long lastIndex, long persistedIndex, long commitIndex) {}

    private final SimWorld world;
    private final boolean planned;
    private Progress progress = new Progress(0, 0, 0, 0, 0);
    private long changedNanos;
    /** True if the journal has had a turn after the idle time. A paused process does not count as idle. */
    private boolean idle;
    /** The last command that the next process must have; 0 if this one is not idle. */
    private long keptIndex;

    RestartReads(SimWorld world) {
        this.world = world;
        FaultPlan plan = world.plan();
        // A full or damaged disk can lose the record of the commit index.
        this.planned = plan.has(Activity.LOCAL_READS)
                && !plan.has(Fault.FULL_DISK)
                && plan.decay().isNone();
    }

    /** Records a turn of the process. */
    void turned(SimProcess.Part part, ObservedProcess process) {
        if (planned && part == SimProcess.Part.JOURNAL) {
            idle = world.scheduler().now() - changedNanos >= IDLE_NANOS;
        } else if (planned && part == SimProcess.Part.LOOP) {
            NodeStatus status = process.node().status();
            RaftStatus raft = status.raft();
            Progress current = new Progress(
                    raft.term(), raft.firstIndex(), raft.lastIndex(), raft.persistedIndex(), raft.commitIndex());
            if (!current.equals(progress)) {
                progress = current;
                changedNanos = world.scheduler().now();
                idle = false;
            }
            keptIndex = idle ? process.state().lastIndex() : 0;
        }
    }

    /** Reads from the next process of the same node, before its first turn. */
    void check(ObservedProcess next) {
        // A wrapper of the storage may hide checkpoints.
        if (keptIndex == 0 || next.host().isWiped() || next.machine().storage().recoveredCommitIndex() == 0) {
            return;
        }
        SimStateMachine state = next.state();
        next.then(next.client().read(ReadLevel.LOCAL, () -> state.query(0)), (view, failure) -> {
            if (view != null && view.lastCommand() < keptIndex) {
                next.report(
                        "RestartReads",
                        "starts with the state of index " + view.lastCommand() + ", but had applied " + keptIndex
                                + " and was idle before it stopped");
            } else if (view != null) {
                world.stats().deed(Deed.READ_AFTER_RESTART);
            }
        });
    }
}
