package io.jangada.testkit.sim.world;

import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Operations;
import io.jangada.testkit.sim.SimRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Derives settings and further plans from a {@link FaultPlan}. As its methods, they would be exported. */
public final class Plans {
    /** The activities that change neither the leader nor the members. */
    private static final Set<Activity> STEADY = Set.of(
            Activity.PIPELINES,
            Activity.BATCHES,
            Activity.BARRIERS,
            Activity.SESSIONS,
            Activity.SNAPSHOTS,
            Activity.LEASE_READS,
            Activity.INCARNATIONS,
            Activity.HOSTS,
            Activity.DELAYED_NOTICES);

    private Plans() {}

    /** Returns the minimum duration of a leader's lease on any clock. */
    public static long leaseNanos(FaultPlan plan) {
        long byItsClock = plan.timing().electionTimeoutMinNanos()
                / 100
                * (100 - plan.operations().clockDriftPercent());
        return byItsClock - byItsClock / 1_000_000 * plan.clockDriftPpm();
    }

    /** Returns the timeout of the requests that have none of their own. */
    public static Duration requestTimeout(Timing timing) {
        return Duration.ofNanos(4 * timing.electionTimeoutMaxNanos());
    }

    /** Returns whether a node with these limits can queue thousands of commands. */
    public static boolean hasLargeInbox(Limits limits) {
        return limits.equals(Limits.DEFAULT);
    }

    /** Draws the snapshot settings of a further group on hosts. Some groups keep their entries for the whole run. */
    static Operations ofFurtherGroup(SimRandom chance) {
        SnapshotLimits limits = new SnapshotLimits(chance.pick(List.of(0L, 3L, 10L)), 256, 1_000_000);
        int entries = chance.chance(0.3) ? 1_000 : (int) chance.between(5, 20);
        return new Operations(Set.of(), 0, Long.MAX_VALUE, entries, chance.below(400), limits, 10);
    }

    public static FaultPlan with(FaultPlan plan, Operations operations) {
        return with(plan, operations, plan.chaosNanos(), plan.thinkNanos());
    }

    public static FaultPlan with(FaultPlan plan, Operations operations, long chaosNanos, long thinkNanos) {
        return new FaultPlan(
                plan.nodes(),
                plan.timing(),
                plan.limits(),
                plan.faults(),
                plan.network(),
                plan.disk(),
                plan.faultIntervalNanos(),
                chaosNanos,
                plan.clockDriftPpm(),
                plan.clients(),
                plan.keys(),
                thinkNanos,
                plan.maxPayloadBytes(),
                operations,
                plan.decay());
    }

    public static boolean hasOnlySlowLinks(FaultPlan plan) {
        return plan.faults().equals(Set.of(Fault.SLOW_LINK))
                && STEADY.containsAll(plan.operations().activities());
    }

    /** Returns the operations for these faults. If slow links are the only one, no operation may cause an election. */
    public static Operations fitting(Set<Fault> faults, Operations drawn) {
        Set<Activity> steady = new HashSet<>(drawn.activities());
        steady.retainAll(STEADY);
        return !faults.equals(Set.of(Fault.SLOW_LINK))
                ? drawn
                : new Operations(
                        steady,
                        0,
                        drawn.intervalNanos(),
                        drawn.snapshotEntries(),
                        drawn.ballastBytes(),
                        drawn.snapshots(),
                        drawn.clockDriftPercent());
    }
}
