package io.jangada.testkit.sim;

import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import java.util.Set;

/**
 * Short simulations in which most restarts lose snapshots. Commands are rare and membership changes are frequent, so a
 * log often has a membership after its snapshot. Appends are so small that a node receives the log again in many steps.
 */
final class LostSnapshotPlans {
    private static final long MILLI = 1_000_000;

    private LostSnapshotPlans() {}

    static FaultPlan of(long seed) {
        SimRandom chance = new SimRandom(seed).fork("lost snapshots");
        long heartbeat = chance.between(40, 100);
        Timing timing = Timing.ofMillis(heartbeat, 5 * heartbeat, 8 * heartbeat);
        long timeout = timing.electionTimeoutMaxNanos();
        int appendBytes = (int) chance.between(64, 128);
        // The clients of hosts pause half of the time, so their logs are shorter.
        boolean onHosts = chance.fork("hosts").chance(0.4);
        Operations operations = new Operations(
                Set.of(Activity.SNAPSHOTS, Activity.CHANGES),
                1,
                onHosts ? timeout / 2 : timeout * chance.between(1, 2),
                (int) chance.between(2, 4),
                0,
                new SnapshotLimits(onHosts ? chance.between(3, 8) : chance.between(10, 25), 512, 1_000_000),
                10);
        return new FaultPlan(
                4,
                timing,
                new Limits(8 << 10, appendBytes, (int) chance.between(1, 4), 4L * appendBytes, 32 << 10, 0, 100),
                Set.of(Fault.CRASH),
                new FaultPlan.NetworkWeather(MILLI / 10, chance.between(MILLI / 50, 2 * MILLI), 0, 0, 0, 1),
                new FaultPlan.DiskWeather(MILLI / 10, chance.between(MILLI / 50, 3 * MILLI), 0, 1, 0),
                timeout,
                timeout * (onHosts ? 6 : 12),
                0,
                1,
                1,
                timeout / chance.between(8, 14),
                16,
                onHosts ? operations.onHosts() : operations,
                new DiskDecay(Set.of(Harm.RUINED_SNAPSHOT), 0, 0, 0));
    }
}
