package io.jangada.verify.history;

import io.jangada.core.config.SnapshotLimits;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Operations;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimLoad;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.SimReport;
import io.jangada.testkit.sim.Simulation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a cluster of key-value stores with all faults of the simulator, and checks what the clients observe. The
 * seed determines everything.
 */
final class KvSimulation implements SimLoad {
    private static final int MAX_TIMEOUTS = 25;

    private final KvCluster cluster;
    private final FaultPlan plan;
    private final SimRandom chance;
    private @Nullable KvLoad load;

    /**
     * The result of one seed.
     *
     * @param violations a sentence for each violation; empty if there was none
     */
    record Outcome(long seed, List<String> violations, History history, SimReport report) {}

    /** The virtual time of a simulation. */
    private record SimTime(Scheduler scheduler) implements ClientTime {
        @Override
        public long now() {
            return scheduler.now();
        }

        @Override
        public void after(long delayNanos, Runnable action) {
            scheduler.after(delayNanos, action);
        }
    }

    private KvSimulation(long seed, PlantedBug bug) {
        this.cluster = new KvCluster(bug);
        this.plan = plan(seed);
        this.chance = new SimRandom(seed).fork("key-value clients");
    }

    static Outcome run(long seed) {
        return run(seed, PlantedBug.NONE);
    }

    /** Simulates members that have this bug. */
    static Outcome run(long seed, PlantedBug bug) {
        return new KvSimulation(seed, bug).simulate(seed);
    }

    private Outcome simulate(long seed) {
        SimReport report = Simulation.run(seed, plan, cluster, this);
        History history = load().history();
        List<String> violations = new ArrayList<>();
        if (report.violation() != null) {
            violations.add(report.violation().getMessage());
        }
        violations.addAll(HistoryChecker.violations(history, plan.clockDriftPpm() / 1e6));
        violations.addAll(load().differences());
        return new Outcome(seed, violations, history, report);
    }

    /**
     * Returns the usual plan of this seed with these differences: no node loses all its data, every node has a store
     * and forwards commands, snapshots are sent fast, because a store is large, and the run is shorter, with fewer
     * requests of the simulator's own clients.
     */
    private static FaultPlan plan(long seed) {
        FaultPlan usual = FaultPlan.of(seed);
        Set<Fault> faults = new HashSet<>(usual.faults());
        faults.remove(Fault.WIPE);
        Operations operations = usual.operations();
        Set<Activity> activities = new HashSet<>(operations.activities());
        activities.removeAll(
                Set.of(Activity.RESTORES, Activity.WITNESSES, Activity.NO_FORWARDING, Activity.SLOW_SNAPSHOTS));
        return new FaultPlan(
                usual.nodes(),
                usual.timing(),
                usual.limits(),
                faults,
                usual.network(),
                usual.disk(),
                usual.faultIntervalNanos(),
                Math.min(usual.chaosNanos(), MAX_TIMEOUTS * usual.timing().electionTimeoutMaxNanos()),
                usual.clockDriftPpm(),
                usual.clients(),
                usual.keys(),
                5 * usual.thinkNanos(),
                usual.maxPayloadBytes(),
                new Operations(
                        activities,
                        operations.spares(),
                        operations.intervalNanos(),
                        operations.snapshotEntries(),
                        operations.ballastBytes(),
                        new SnapshotLimits(operations.snapshots().trailingEntries(), 8 << 10, 100 << 20),
                        operations.clockDriftPercent(),
                        operations.durableFirst()),
                usual.decay());
    }

    private KvLoad load() {
        return Objects.requireNonNull(load);
    }

    @Override
    public void start(Scheduler scheduler) {
        load = new KvLoad(cluster, new SimTime(scheduler), chance, plan);
        load().start();
    }

    @Override
    public void healed() {
        load().healed();
    }

    @Override
    public String reasonToWait() {
        return load().reasonToWait();
    }
}
