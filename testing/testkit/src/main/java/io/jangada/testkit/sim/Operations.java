package io.jangada.testkit.sim;

import io.jangada.core.config.SnapshotLimits;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The operations of administrators in a simulation, and the snapshot settings.
 *
 * @param activities the kinds of operations
 * @param spares the number of nodes that may join
 * @param intervalNanos the mean time between two operations
 * @param snapshotEntries the number of entries between two snapshots; 0 for no snapshots
 * @param ballastBytes the padding of each snapshot
 * @param clockDriftPercent the configured maximum difference between clocks
 */
public record Operations(
        Set<Activity> activities,
        int spares,
        long intervalNanos,
        int snapshotEntries,
        int ballastBytes,
        SnapshotLimits snapshots,
        int clockDriftPercent) {

    /** No operations. */
    public static final Operations NONE = new Operations(Set.of(), 0, Long.MAX_VALUE, 0, 0, SnapshotLimits.DEFAULT, 10);

    public Operations {
        activities = Set.copyOf(activities);
    }

    public boolean has(Activity activity) {
        return activities.contains(activity);
    }

    /** Returns these operations on hosts, with one or two spare hosts for moves. */
    Operations onHosts() {
        Set<Activity> more = EnumSet.of(Activity.HOSTS, Activity.INCARNATIONS);
        more.addAll(activities);
        return new Operations(
                more, spares == 4 ? 2 : 1, intervalNanos, snapshotEntries, ballastBytes, snapshots, clockDriftPercent);
    }

    /** Returns the probability of an activity. Those that take the place of the usual case are rarer. */
    private static double shareOf(Activity activity, double usual) {
        return switch (activity) {
            case BARE_MAJORITY -> 0.5;
            case PIPELINES -> 0.7;
            case WITNESSES -> 0.3;
            case NEVER_LEADS, MIXED_VERSIONS -> 0.2;
            case NO_FORWARDING, SLOW_SNAPSHOTS -> 0.12;
            default -> usual;
        };
    }

    /** Draws the operations for a cluster with this timeout and clock drift. */
    static Operations draw(SimRandom chance, long timeoutNanos, long clockDriftPpm) {
        Set<Activity> activities = EnumSet.noneOf(Activity.class);
        double share = chance.chance(0.1) ? 0 : 0.3 + 0.5 * chance.unit();
        for (Activity activity : Activity.values()) {
            if (chance.chance(shareOf(activity, share))) {
                activities.add(activity);
            }
        }
        // Many simulations wipe nodes, and this requires incarnations.
        if (chance.chance(0.6)) {
            activities.add(Activity.INCARNATIONS);
        }
        // Hosts make a run slower, so they are rarer than other activities.
        if (!activities.contains(Activity.INCARNATIONS) || chance.chance(0.5)) {
            activities.remove(Activity.HOSTS);
        }
        boolean slow = activities.contains(Activity.SLOW_SNAPSHOTS);
        if (slow) {
            activities.add(Activity.SNAPSHOTS);
        }
        int ballastBytes = (int) chance.between(slow ? 1_000 : 0, !slow && chance.chance(0.5) ? 200 : 4_000);
        long bytesPerSecond = slow
                ? Math.max(64, ballastBytes * 1_000_000_000L / (timeoutNanos * chance.between(2, 5)))
                : chance.between(10_000, 1_000_000);
        boolean snapshots = activities.contains(Activity.SNAPSHOTS);
        double drift = clockDriftPpm / 1e6;
        int covering = (int) Math.ceil(((1 + drift) / (1 - drift) - 1) * 100);
        return new Operations(
                activities,
                activities.contains(Activity.CHANGES) ? (int) chance.between(1, 4) : 0,
                timeoutNanos / 2 * chance.between(1, 8),
                snapshots ? (int) chance.between(10, slow ? 20 : chance.pick(List.of(60, 200))) : 0,
                ballastBytes,
                new SnapshotLimits(
                        chance.pick(List.of(0L, 0L, 3L, 10L, 50L)), (int) chance.between(64, 512), bytesPerSecond),
                covering + (int) chance.between(0, 10));
    }
}
