package io.jangada.bench.group;

import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Measures a replicated object: no rows, a small and a large table, and a snapshot. An instance runs once. */
final class ObjectCosts {
    private static final List<Integer> CLIENTS = List.of(1_024, 1);
    private static final List<Figure> FIGURES = List.of(Figure.RATE, Figure.P50, Figure.P99, Figure.MAX, Figure.CPU);
    private static final int FEW_ROWS = 1_000;
    private static final int MANY_ROWS = 1_000_000;
    private static final int ROW_CHARACTERS = 20;
    private static final int SNAPSHOT_ROWS = 500_000;
    private static final int SNAPSHOT_ROW_CHARACTERS = 1_000;

    /** The state may use a quarter of the heap, and each row counts with more than its string. */
    private static final int HEAP_MEBIBYTES = 3_072;

    private final ScenarioSetup setup;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();

    ObjectCosts(ScenarioSetup setup) {
        this.setup = setup;
    }

    Table run() throws IOException, InterruptedException {
        measure("no rows", 0);
        for (int size : List.of(FEW_ROWS, Math.min(MANY_ROWS, setup.size()))) {
            measure(String.format(Locale.ROOT, "%,d rows", size), size);
        }
        measureSnapshot(Math.min(SNAPSHOT_ROWS, setup.size()));
        List<String> columns = new ArrayList<>(List.of("object", "in progress"));
        FIGURES.forEach(figure -> columns.add(figure.title));
        return new Table(
                "Replicated objects",
                "The leader executes commands that change two fields. In an object with rows,"
                        + " they also change one row. The object with a size in MB takes one snapshot, on the leader."
                        + " Each node has a heap of " + heapMebibytes() + " MiB.",
                columns,
                rows);
    }

    private void measure(String name, int size) throws IOException, InterruptedException {
        withObject(List.of(), size, ROW_CHARACTERS, cluster -> {
            for (int clients : CLIENTS) {
                add(name, clients, cluster.measure(Load.closed(clients, Load.SMALL, setup.seconds())));
            }
        });
    }

    private void measureSnapshot(int size) throws IOException, InterruptedException {
        String name = (long) size * SNAPSHOT_ROW_CHARACTERS / 1_000_000 + " MB";
        int clients = setup.outstanding();
        withObject(List.of(NodeControl.LONG_LOG), size, SNAPSHOT_ROW_CHARACTERS, cluster -> {
            add(name + ", no snapshot", clients, cluster.measure(Load.closed(clients, Load.SMALL, setup.seconds())));
            MeasuredProcess leader = cluster.leader();
            String request = "snapshot " + Load.closed(clients, Load.SMALL, Integer.MAX_VALUE);
            add(name + ", during a snapshot", clients, cluster.measure(() -> Load.Result.of(leader.ask(request))));
        });
    }

    private void withObject(List<String> properties, int size, int characters, ScenarioSetup.Measurement measurement)
            throws IOException, InterruptedException {
        List<String> command = Library.JANGADA.command(
                ObjectNode.class.getName(), heapMebibytes(), ScenarioSetup.javaOptions(properties));
        setup.withCluster(command, Cluster.NODES, Duration.ZERO, cluster -> {
            cluster.leader().ask("fill " + size + " " + characters);
            for (int second = 0; second < setup.warmUpSeconds(); second++) {
                cluster.run(Load.closed(CLIENTS.get(second % CLIENTS.size()), Load.SMALL, 1));
            }
            measurement.run(cluster);
        });
    }

    private int heapMebibytes() {
        return Math.max(HEAP_MEBIBYTES, setup.heapMebibytes());
    }

    private void add(String name, int clients, Measured measured) {
        List<@Nullable Object> row = new ArrayList<>(List.of(name, clients));
        FIGURES.forEach(figure -> row.add(figure.of(measured)));
        rows.add(row);
    }
}
