package io.jangada.bench.group;

import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import io.jangada.objects.ReplicatedClient;
import io.jangada.session.SessionOptions;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Measures a replicated object on each route, beside raw commands and an earlier release. An instance runs once. */
final class ObjectCosts {
    static final int CLIENTS = 1_024;

    /** The system property with the class path of the library in an earlier release. */
    private static final String BASELINE = "jangada.bench.baseline";

    private static final List<Figure> FIGURES = List.of(Figure.RATE, Figure.P50, Figure.P99, Figure.MAX, Figure.CPU);
    private static final int FEW_ROWS = 1_000;
    private static final int MANY_ROWS = 1_000_000;
    private static final int SNAPSHOT_ROWS = 500_000;
    private static final int SNAPSHOT_ROW_CHARACTERS = 1_000;

    /** The state may use a quarter of the heap, and each row counts with more than its string. */
    private static final int HEAP_MEBIBYTES = 3_584;

    /** Runs a load in one process. */
    private interface Route {
        Load.Result run(Load load) throws IOException, InterruptedException;
    }

    private final ScenarioSetup setup;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();

    ObjectCosts(ScenarioSetup setup) {
        this.setup = setup;
    }

    Table run() throws IOException, InterruptedException {
        List<String> current = command(NodeControl.INSECURE);
        measureRelease("", current);
        String earlier = System.getProperty(BASELINE);
        if (earlier != null) {
            List<String> baseline = command();
            int classPath = baseline.indexOf("-cp") + 1;
            baseline.set(classPath, earlier + File.pathSeparator + baseline.get(classPath));
            measureRelease("baseline: ", baseline);
        }
        setup.withCluster(
                Cluster.NODES,
                List.of(NodeControl.INSECURE),
                cluster -> add("raw commands", CLIENTS, cluster, cluster::run)
                        .add("raw commands", 1, cluster, cluster::run));
        measureSnapshot(Math.min(SNAPSHOT_ROWS, setup.size()));
        List<String> columns = new ArrayList<>(List.of("load", "in progress"));
        FIGURES.forEach(figure -> columns.add(figure.title));
        return new Table(
                "Replicated objects",
                "Each command changes two random rows, and each query reads one. All connections are in plain text."
                        + " The object with a size in MB takes one snapshot, on the leader. Each node has a heap of "
                        + heapMebibytes() + " MiB.",
                columns,
                rows);
    }

    private List<String> command(String... properties) {
        return Library.JANGADA.command(
                ObjectNode.class.getName(), heapMebibytes(), ScenarioSetup.javaOptions(List.of(properties)));
    }

    private void measureRelease(String prefix, List<String> command) throws IOException, InterruptedException {
        withObject(command, FEW_ROWS, 0, cluster -> {
            MeasuredProcess leader = cluster.leader();
            MeasuredProcess follower = cluster.followers().getFirst();
            try (ReplicatedClient<ObjectNode.Bank> client = connect(cluster)) {
                Map<String, Route> routes = new LinkedHashMap<>();
                routes.put("1,000 rows", cluster::run);
                routes.put("from a follower", load -> Load.Result.of(follower.ask("load " + load)));
                routes.put("from a client", load -> load.run(_ -> client.execute(ObjectNode.Transfer.among(FEW_ROWS))));
                routes.put("queries", load -> Load.Result.of(leader.ask("reads " + load)));
                warmUp(List.copyOf(routes.values()));
                for (Map.Entry<String, Route> route : routes.entrySet()) {
                    add(prefix + route.getKey(), CLIENTS, cluster, route.getValue());
                    add(prefix + route.getKey(), 1, cluster, route.getValue());
                }
            }
        });
        int size = Math.min(MANY_ROWS, setup.size());
        withObject(command, size, 0, cluster -> {
            warmUp(List.of(cluster::run));
            add(prefix + String.format(Locale.ROOT, "%,d rows", size), CLIENTS, cluster, cluster::run);
        });
    }

    private static ReplicatedClient<ObjectNode.Bank> connect(Cluster cluster) throws IOException {
        SessionOptions options = SessionOptions.DEFAULT.withWaiting(true).withMaxInFlight(CLIENTS);
        return ReplicatedClient.start(
                cluster.askAll("address"), client -> client.insecure().options(options));
    }

    private void warmUp(List<Route> routes) throws IOException, InterruptedException {
        for (int second = 0; second < setup.warmUpSeconds(); second++) {
            int clients = second / routes.size() % 3 == 1 ? 1 : CLIENTS;
            routes.get(second % routes.size()).run(Load.closed(clients, Load.SMALL, 1));
        }
    }

    private void measureSnapshot(int size) throws IOException, InterruptedException {
        String name = (long) size * SNAPSHOT_ROW_CHARACTERS / 1_000_000 + " MB";
        int clients = setup.outstanding();
        withObject(command(NodeControl.INSECURE, NodeControl.LONG_LOG), size, SNAPSHOT_ROW_CHARACTERS, cluster -> {
            MeasuredProcess leader = cluster.leader();
            String request = "snapshot " + Load.closed(clients, Load.SMALL, Integer.MAX_VALUE);
            warmUp(List.of(cluster::run));
            add(name + ", no snapshot", clients, cluster, cluster::run);
            add(name + ", during a snapshot", clients, cluster, _ -> Load.Result.of(leader.ask(request)));
        });
    }

    private void withObject(List<String> command, int size, int characters, ScenarioSetup.Measurement measurement)
            throws IOException, InterruptedException {
        setup.withCluster(command, Cluster.NODES, Duration.ZERO, cluster -> {
            cluster.leader().ask("fill " + size + " " + characters);
            cluster.askAll("rows");
            measurement.run(cluster);
        });
    }

    private int heapMebibytes() {
        return Math.max(HEAP_MEBIBYTES, setup.heapMebibytes());
    }

    private ObjectCosts add(String name, int clients, Cluster cluster, Route route)
            throws IOException, InterruptedException {
        Measured measured = cluster.measure(() -> route.run(Load.closed(clients, Load.SMALL, setup.seconds())));
        List<@Nullable Object> row = new ArrayList<>(List.of(name, clients));
        FIGURES.forEach(figure -> row.add(figure.of(measured)));
        rows.add(row);
        return this;
    }
}
