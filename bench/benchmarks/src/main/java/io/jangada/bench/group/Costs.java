package io.jangada.bench.group;

import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The scenario that measures what a request costs alone, and what commands cost the disk at the full rate. */
final class Costs {
    private Costs() {}

    static Table run(ScenarioSetup setup) throws IOException, InterruptedException {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        Load one = Load.closed(1, Load.SMALL, setup.seconds());
        Load many = Load.closed(1_024, Load.SMALL, setup.seconds());
        setup.withCluster(Cluster.NODES, List.of(), cluster -> {
            rows.add(measure("1 command", cluster, () -> cluster.run(one)));
            rows.add(measure("1,024 commands", cluster, () -> cluster.run(many)));
            rows.add(measure(
                    "1 linearizable read",
                    cluster,
                    () -> Load.Result.of(cluster.leader().ask("reads " + one))));
        });
        setup.withCluster(
                Cluster.NODES,
                List.of(NodeControl.LONG_LOG),
                cluster -> rows.add(measure("1,024 commands without snapshots", cluster, () -> cluster.run(many))));
        return new Table(
                "Costs",
                "The CPU time is that of all nodes. The last column divides the bytes that a node writes by 256.",
                List.of(
                        "in progress",
                        Figure.RATE.title,
                        Figure.P50.title,
                        Figure.P99.title,
                        "CPU µs",
                        "written / command"),
                rows);
    }

    private static List<@Nullable Object> measure(String name, Cluster cluster, Processes.Execution load)
            throws IOException, InterruptedException {
        // Buffers and compiled code first adapt to the new load.
        load.run();
        long before = cluster.processes().writtenBytes();
        Measured measured = cluster.processes().measure(load);
        Load.Result result = measured.result();
        double requests = Math.max(1, result.operations());
        double written = (cluster.processes().writtenBytes() - before) / requests / Cluster.NODES;
        return Arrays.asList(
                name,
                result.perSecond(),
                result.median(),
                result.p99(),
                measured.cpu().toNanos() / 1e3 / requests,
                written / Load.SMALL);
    }
}
