package io.jangada.bench.group;

import static java.util.Objects.requireNonNull;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The scenario that measures one command in flight on new processes, and again after their warm-up. */
final class WarmUp {
    private static final int FIRST_SECONDS = 15;

    private WarmUp() {}

    static Table run(ScenarioSetup setup) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(setup.parent());
        try (Cluster cluster = Cluster.start(Library.JANGADA.command(setup.heapMebibytes()), Cluster.NODES, folder)) {
            Measured first = cluster.measure(Load.closed(1, Load.SMALL, FIRST_SECONDS));
            cluster.run(Load.closed(1, Load.SMALL, setup.warmUpSeconds()));
            Measured warm = cluster.measure(Load.closed(1, Load.SMALL, setup.seconds()));
            cluster.requireEqualNodes();
            return new Table(
                    "Warm-up",
                    "One command is in flight. The CPU time and the allocations are those of all nodes.",
                    List.of("period", Figure.RATE.title, Figure.P50.title, "CPU µs", "allocated B"),
                    List.of(row("first " + FIRST_SECONDS + " s", first), row("warm", warm)));
        } finally {
            BenchFolder.end(folder);
        }
    }

    private static List<@Nullable Object> row(String period, Measured measured) {
        Load.Result result = measured.result();
        double commands = Math.max(1, result.operations());
        return Arrays.asList(
                period,
                result.perSecond(),
                result.median(),
                measured.cpu().toNanos() / 1e3 / commands,
                requireNonNull(measured.runtime()).allocatedBytes() / commands);
    }
}
