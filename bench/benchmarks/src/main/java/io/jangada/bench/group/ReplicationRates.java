package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures throughput and catch-up with a slow network or disk, where the windows of the protocol can limit them. */
final class ReplicationRates {
    private static final int MISSED_MEBIBYTES = 256;
    private static final int MEBIBYTE = 1 << 20;

    private final List<List<@Nullable Object>> rows = new ArrayList<>();

    private ReplicationRates() {}

    static Table run(String title, ScenarioSetup setup, Duration roundTrip, List<String> properties)
            throws IOException, InterruptedException {
        ReplicationRates rates = new ReplicationRates();
        setup.withCluster(Cluster.NODES, roundTrip, properties, cluster -> {
            int seconds = setup.seconds();
            rates.load("1 in progress", cluster.leader(), Load.closed(1, Load.SMALL, seconds));
            rates.load(
                    "10,000 per second",
                    cluster.leader(),
                    new Load(Load.OPEN_LOOP_CLIENTS, Load.SMALL, seconds, 10_000));
            rates.load("8,192 in progress", cluster.leader(), Load.closed(8_192, Load.SMALL, seconds));
            rates.load("the same at a follower", cluster.followers().get(0), Load.closed(8_192, Load.SMALL, seconds));
            rates.load("4,096 of 4 KiB in progress", cluster.leader(), Load.closed(4_096, LibraryRun.LARGE, seconds));
            rates.catchUp(cluster, false);
            rates.catchUp(cluster, true);
        });
        return new Table(
                title,
                "In a catch-up, a follower receives " + MISSED_MEBIBYTES + " MiB, without other load.",
                List.of("load", "MiB per second", "per second", "p50 µs", "p99 µs"),
                rates.rows);
    }

    private void load(String name, MeasuredProcess source, Load load) throws IOException {
        Load.Result result = Load.Result.of(source.ask("load " + load));
        rows.add(List.of(
                name, result.perSecond() * load.bytes() / MEBIBYTE, result.perSecond(), result.median(), result.p99()));
    }

    private void catchUp(Cluster cluster, boolean bySnapshot) throws IOException, InterruptedException {
        cluster.requireEqualNodes();
        MeasuredProcess leader = cluster.leader();
        MeasuredProcess follower = cluster.followers().get(0);
        follower.pause();
        try {
            leader.ask("load " + Load.counted(MISSED_MEBIBYTES * MEBIBYTE / LibraryRun.LARGE, LibraryRun.LARGE));
            if (bySnapshot) {
                leader.ask("snapshot " + MISSED_MEBIBYTES);
            }
        } finally {
            follower.resume();
        }
        long startNanos = System.nanoTime();
        follower.awaitApplied(leader.number("applied"));
        double rate = MISSED_MEBIBYTES * 1e9 / (System.nanoTime() - startNanos);
        rows.add(Arrays.asList(bySnapshot ? "catch-up by snapshot" : "catch-up by log", rate, null, null, null));
    }
}
