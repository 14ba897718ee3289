package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The scenario in which the leader gets more commands than the cluster can serve. */
final class Overload {
    private Overload() {}

    static Table run(ScenarioSetup setup) throws IOException, InterruptedException {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        setup.withCluster(Cluster.NODES, List.of(), cluster -> {
            for (int factor : List.of(2, 10)) {
                rows.add(measure(cluster, factor, setup.seconds()));
            }
        });
        return new Table(
                "Overload",
                "A thread in the leader's process offers a multiple of the peak, the rate with 1,024 commands in"
                        + " progress. It shares the cores with the nodes. Latencies are those of served commands.",
                List.of(
                        "planned × peak",
                        "offered × peak",
                        "peak per second",
                        "served % of peak",
                        "rejected %",
                        "failed",
                        "new terms",
                        "p50 µs",
                        "p99 µs",
                        "max µs"),
                rows);
    }

    private static List<@Nullable Object> measure(Cluster cluster, int factor, int seconds) throws IOException {
        double peak = cluster.run(Load.closed(1_024, Load.SMALL, seconds)).perSecond();
        MeasuredProcess leader = cluster.leader();
        long term = leader.number("term");
        // Queues need time to fill, so the flood lasts longer than other loads.
        Load load = new Load(Integer.MAX_VALUE, Load.SMALL, 2 * seconds, (long) (factor * peak));
        Flood.Outcome outcome = Flood.Outcome.of(leader.ask("flood " + load));
        cluster.requireEqualNodes();
        Load.Result served = outcome.served();
        return List.of(
                factor,
                outcome.offered() / peak / load.seconds(),
                peak,
                100 * served.perSecond() / peak,
                100.0 * outcome.rejected() / outcome.offered(),
                (int) outcome.failed(),
                (int) (cluster.leader().number("term") - term),
                served.median(),
                served.p99(),
                served.longest());
    }
}
