package io.jangada.verify.history;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Operations;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimLoad;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.SimReport;
import io.jangada.testkit.sim.Simulation;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Simulates a cluster of key-value servers with all faults of the simulator, and checks what the clients observe. The
 * seed determines everything.
 */
final class KvSimulation implements SimLoad {
    private static final int MAX_TIMEOUTS = 25;

    /** The timing of Kubespray. k3s has the same election timeout. */
    static final Timing LONG_TIMEOUTS = Timing.ofMillis(250, 5_000, 10_000);

    /** One of this many seeds has the long timeouts. */
    private static final int LONG_TIMEOUT_SEEDS = 6;

    private final KvCluster cluster;
    private final FaultPlan plan;

    private @Nullable KvLoad load;

    /**
     * The result of one seed.
     *
     * @param violations a sentence for each violation; empty if there was none
     * @param checks the number of observations that each checker has judged
     */
    record Outcome(long seed, List<String> violations, History history, SimReport report, Map<String, Long> checks) {}

    private KvSimulation(long seed, PlantedBug bug) {
        this.plan = plan(seed);
        this.cluster = new KvCluster(bug, plan, new SimRandom(seed).fork("key-value clients"));
    }

    /** Silences the log of the simulated members. An error is a violation, because jobs only log it. */
    private final class LoggedErrors extends TurboFilter {
        private final Thread thread = Thread.currentThread();

        @Override
        public FilterReply decide(
                Marker marker,
                Logger logger,
                Level level,
                String format,
                Object @Nullable [] arguments,
                @Nullable Throwable cause) {
            if (Thread.currentThread() != thread) {
                return FilterReply.NEUTRAL;
            }
            if (level == Level.ERROR && logger.getName().startsWith("io.jangada.server")) {
                cluster.require(false, "NoFailure", () -> format + " " + Arrays.toString(arguments) + " " + cause);
            }
            return FilterReply.DENY;
        }
    }

    static Outcome run(long seed) {
        return run(seed, PlantedBug.NONE);
    }

    /** Simulates members that have this bug. */
    static Outcome run(long seed, PlantedBug bug) {
        return new KvSimulation(seed, bug).simulate(seed);
    }

    private Outcome simulate(long seed) {
        List<TurboFilter> filters = ((LoggerContext) LoggerFactory.getILoggerFactory()).getTurboFilterList();
        TurboFilter errors = new LoggedErrors();
        filters.add(errors);
        SimReport report;
        try {
            report = Simulation.run(seed, plan, cluster, this);
        } finally {
            filters.remove(errors);
        }
        History history = load().history();
        List<String> violations = cluster.violations();
        violations.addAll(load().endedWatches());
        if (report.violation() != null) {
            violations.add(report.violation().getMessage());
        }
        violations.addAll(HistoryChecker.violations(
                history,
                new LeaseRules.Clocks(plan.clockDriftPpm() / 1e6, cluster.elections(), 3 * cluster.timeoutNanos())));
        violations.addAll(load().differences());
        RestoreDraw.addTo(cluster, seed);
        return new Outcome(seed, violations, history, report, cluster.checks());
    }

    /**
     * Returns the usual plan of this seed with these differences: no node loses all its data, every node has the
     * settings of a server, snapshots are sent fast, because a store is large, and the run is shorter, with fewer
     * requests of the simulator's own clients.
     */
    private static FaultPlan plan(long seed) {
        FaultPlan usual = FaultPlan.of(seed);
        Set<Fault> faults = new HashSet<>(usual.faults());
        faults.remove(Fault.WIPE);
        Operations operations = usual.operations();
        Set<Activity> activities = new HashSet<>(operations.activities());
        activities.removeAll(Set.of(
                Activity.RESTORES,
                Activity.WITNESSES,
                Activity.NO_FORWARDING,
                Activity.SLOW_SNAPSHOTS,
                Activity.HOSTS,
                Activity.MIXED_VERSIONS,
                Activity.RECONFIGURATION,
                Activity.PIPELINES));
        activities.add(Activity.INCARNATIONS);
        Timing timing = seed % LONG_TIMEOUT_SEEDS == 0 ? LONG_TIMEOUTS : usual.timing();
        long scale = timing.electionTimeoutMaxNanos() / usual.timing().electionTimeoutMaxNanos();
        return new FaultPlan(
                usual.nodes(),
                timing,
                usual.limits(),
                faults,
                usual.network(),
                usual.disk(),
                scale * usual.faultIntervalNanos(),
                scale
                        * Math.min(
                                usual.chaosNanos(),
                                MAX_TIMEOUTS * usual.timing().electionTimeoutMaxNanos()),
                usual.clockDriftPpm(),
                usual.clients(),
                usual.keys(),
                5 * scale * usual.thinkNanos(),
                usual.maxPayloadBytes(),
                new Operations(
                        activities,
                        operations.spares(),
                        scale * operations.intervalNanos(),
                        operations.snapshotEntries(),
                        operations.ballastBytes(),
                        new SnapshotLimits(operations.snapshots().trailingEntries(), 8 << 10, 100 << 20),
                        operations.clockDriftPercent()),
                usual.decay());
    }

    private KvLoad load() {
        return Objects.requireNonNull(load);
    }

    @Override
    public void start(Scheduler scheduler) {
        cluster.useTime(scheduler);
        load = new KvLoad(cluster);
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
