package io.jangada.bench.group;

import io.jangada.bench.report.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** A measurement of Jangada alone, whose result is one table. */
enum BenchScenario {
    OVERLOAD,
    STOPPED_FOLLOWER,
    SLOW_DISK,
    CATCH_UP,
    SNAPSHOT,
    LEADER_CHANGE,
    LONG_ROUND_TRIP,
    SLOW_SYNC,
    COSTS,
    WARM_UP,
    COUNTERS,
    PAYLOAD,
    PROTECTION,
    OUTSTANDING,
    MEMBERS,
    LOG_LENGTH,
    STORE_SIZE,
    OBJECTS;

    Table run(ScenarioSetup setup) throws IOException, InterruptedException {
        return switch (this) {
            case OVERLOAD -> Overload.run(setup);
            case STOPPED_FOLLOWER -> new Disturbances(setup).stoppedFollower();
            case SLOW_DISK -> new Disturbances(setup).slowDisk();
            case CATCH_UP -> new Disturbances(setup).catchUp();
            case SNAPSHOT -> new Disturbances(setup).snapshot();
            case LEADER_CHANGE -> new Disturbances(setup).leaderChange();
            case LONG_ROUND_TRIP ->
                ReplicationRates.run(
                        "Round trip of 60 ms", setup, Duration.ofMillis(60), List.of(NodeControl.LONG_LOG));
            case SLOW_SYNC ->
                ReplicationRates.run(
                        "Log syncs of 5 ms",
                        setup,
                        Duration.ZERO,
                        List.of(NodeControl.LONG_LOG, NodeControl.SLOW_DISK, NodeControl.SLOW_SYNC));
            case COSTS -> Costs.run(setup);
            case WARM_UP -> WarmUp.run(setup);
            case COUNTERS -> RequestCounts.run(setup);
            case PAYLOAD -> new Sweeps(setup).payload();
            case PROTECTION -> new Sweeps(setup).protection();
            case OUTSTANDING -> new Sweeps(setup).outstanding();
            case MEMBERS -> new Sweeps(setup).members();
            case LOG_LENGTH -> new Sweeps(setup).logLength();
            case STORE_SIZE -> StoreSweep.run(setup);
            case OBJECTS -> new ObjectCosts(setup).run();
        };
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
