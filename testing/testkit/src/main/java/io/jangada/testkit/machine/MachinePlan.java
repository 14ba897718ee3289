package io.jangada.testkit.machine;

import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Operations;
import io.jangada.testkit.sim.SimRandom;
import java.util.EnumSet;
import java.util.Set;

/** Chooses faults that show bugs of state machines: many restarts and snapshots, and few clients of the simulator. */
final class MachinePlan {
    private static final int MIN_NODES = 3;
    /** The duration of a run, in election timeouts. */
    private static final int TIMEOUTS = 12;

    private MachinePlan() {}

    static FaultPlan of(long seed) {
        FaultPlan usual = FaultPlan.of(seed);
        Set<Fault> faults = EnumSet.of(Fault.CRASH);
        faults.addAll(usual.faults());
        faults.remove(Fault.WIPE);
        long chaosNanos = TIMEOUTS * usual.timing().electionTimeoutMaxNanos();
        return new FaultPlan(
                Math.max(MIN_NODES, usual.nodes()),
                usual.timing(),
                Limits.DEFAULT,
                faults,
                usual.network(),
                usual.disk(),
                usual.faultIntervalNanos(),
                chaosNanos,
                usual.clockDriftPpm(),
                1,
                1,
                chaosNanos / 20,
                usual.maxPayloadBytes(),
                operations(usual.operations(), new SimRandom(seed).fork("snapshots of the state machine")),
                usual.decay());
    }

    private static Operations operations(Operations usual, SimRandom chance) {
        Set<Activity> activities = EnumSet.of(Activity.SNAPSHOTS);
        activities.addAll(usual.activities());
        activities.removeAll(
                Set.of(Activity.RESTORES, Activity.WITNESSES, Activity.NO_FORWARDING, Activity.SLOW_SNAPSHOTS));
        return new Operations(
                activities,
                usual.spares(),
                usual.intervalNanos(),
                (int) chance.between(5, 60),
                0,
                new SnapshotLimits(usual.snapshots().trailingEntries(), 64 << 10, 100 << 20),
                usual.clockDriftPercent());
    }
}
