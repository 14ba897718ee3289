package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Measures throughput and catch-up with a slow network or disk, where the windows of the protocol can limit them. */
public final class ReplicationRates {
    private static final int MISSED_MEBIBYTES = 256;
    private static final int MEBIBYTE = 1 << 20;

    private ReplicationRates() {}

    public static void distant(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        run(Cluster.rawNode(system, JangadaNode.LONG_LOG), Duration.ofMillis(60), settings, figures);
    }

    public static void slowDisk(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        run(Cluster.rawNode(system, JangadaNode.LONG_LOG, JangadaNode.SLOW_SYNC), Duration.ZERO, settings, figures);
    }

    private static void run(List<String> command, Duration roundTrip, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Cluster cluster = Cluster.start(command, Cluster.NODES, settings.folder(), roundTrip)) {
            cluster.warmUp(settings.warmUpSeconds());
            int seconds = settings.seconds();
            Load.Result alone = cluster.run(Load.closed(1, Load.SMALL, seconds));
            figures.lower("1 in flight", "p50 ms", alone.median() / 1e3);
            Load.Result open = cluster.run(new Load(Load.OPEN_LOOP_CLIENTS, Load.SMALL, seconds, 10_000));
            figures.lower("10,000 per second", "p50 ms", open.median() / 1e3);
            Load many = Load.closed(8_192, Load.SMALL, seconds);
            figures.higher("8,192 in flight", "per second", cluster.run(many).perSecond());
            Load.Result forwarded =
                    Load.Result.of(cluster.followers().getFirst().ask("load " + many));
            figures.higher("8,192 in flight at a follower", "per second", forwarded.perSecond());
            Load.Result large = cluster.run(Load.closed(4_096, Load.LARGE, seconds));
            figures.higher("4,096 of 4 KiB in flight", "MiB/s", large.perSecond() * Load.LARGE / MEBIBYTE);
            // A snapshot helps only if the follower misses more entries than the log keeps.
            int missed = Math.max(16, settings.scaled(MISSED_MEBIBYTES));
            figures.higher("catch-up of " + missed + " MiB by log", "MiB/s", catchUp(cluster, missed, false));
            figures.higher("catch-up of " + missed + " MiB by snapshot", "MiB/s", catchUp(cluster, missed, true));
            cluster.requireEqualNodes();
        }
    }

    private static double catchUp(Cluster cluster, int mebibytes, boolean bySnapshot)
            throws IOException, InterruptedException {
        cluster.requireEqualNodes();
        MeasuredProcess leader = cluster.leader();
        MeasuredProcess follower = cluster.followers().get(0);
        follower.pause();
        try {
            leader.ask("load " + Load.counted(mebibytes * MEBIBYTE / Load.LARGE, Load.LARGE));
            if (bySnapshot) {
                leader.ask("snapshot " + mebibytes);
            }
        } finally {
            follower.resume();
        }
        long startNanos = System.nanoTime();
        follower.awaitApplied(leader.number("applied"));
        return mebibytes * 1e9 / (System.nanoTime() - startNanos);
    }
}
