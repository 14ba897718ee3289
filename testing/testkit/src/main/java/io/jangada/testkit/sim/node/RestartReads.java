package io.jangada.testkit.sim.node;

import io.jangada.api.ReadLevel;
import io.jangada.core.RaftStatus;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.SimWorld;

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
    /** The last command that the next process must have; 0 if this one was not idle at its end. */
    private long keptIndex;

    RestartReads(SimWorld world) {
        this.world = world;
        FaultPlan plan = world.plan();
        // A full or damaged disk can lose the record of the commit index.
        this.planned = !plan.has(Fault.FULL_DISK) && plan.decay().kinds().isEmpty();
    }

    /** Records a turn of the loop. */
    void loopTurned(ObservedProcess process) {
        if (planned) {
            RaftStatus raft = process.node().status().raft();
            Progress current = new Progress(
                    raft.term(), raft.firstIndex(), raft.lastIndex(), raft.persistedIndex(), raft.commitIndex());
            if (!current.equals(progress)) {
                progress = current;
                changedNanos = world.scheduler().now();
            }
        }
    }

    /**
     * Records the end of the process. An idle node on a host has no turns, so only the time shows that it is idle.
     *
     * @param delayedUntilNanos the end of the latest pause or stall, which does not count as idle time
     */
    void stops(ObservedProcess process, long delayedUntilNanos) {
        boolean idle = world.scheduler().now() - Math.max(changedNanos, delayedUntilNanos) >= IDLE_NANOS;
        keptIndex = planned && idle ? process.state().lastIndex() : 0;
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
                world.stats().host(HostEvent.READ_AFTER_RESTART, world.plan().has(Activity.HOSTS) ? 1 : 0);
            }
        });
    }
}
