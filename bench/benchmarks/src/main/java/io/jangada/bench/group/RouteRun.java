package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import io.jangada.remote.RemoteClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares the routes on which a command reaches the leader of one group of Jangada. */
record RouteRun(int heapMebibytes, int warmUpSeconds, int seconds, boolean follower, boolean remote) {
    private static final List<Integer> CLIENTS = List.of(64, 1_024);
    private static final String LEADER = "leader";

    /** Executes a load on one route. */
    private interface Route {
        Load.Result run(Load load) throws IOException, InterruptedException;
    }

    private record Row(String route, int clients, Measured measured) {}

    Table run(Path parent) throws IOException, InterruptedException {
        List<Row> rows = new ArrayList<>();
        Path folder = BenchFolder.begin(parent);
        try (Cluster cluster = Cluster.start(Library.JANGADA.command(heapMebibytes), Cluster.NODES, folder)) {
            rows.addAll(measure(LEADER, cluster, cluster::run));
            if (follower) {
                MeasuredProcess node = cluster.followers().get(0);
                rows.addAll(measure("follower", cluster, load -> Load.Result.of(node.ask("load " + load))));
            }
            cluster.requireEqualNodes();
        } finally {
            BenchFolder.end(folder);
        }
        if (remote) {
            rows.addAll(measureSessions(parent));
            rows.addAll(measureObject(parent));
        }
        return table(rows);
    }

    private List<Row> measureSessions(Path parent) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        List<String> command = Library.JANGADA.command(ServingNode.class.getName(), heapMebibytes);
        try (Cluster cluster = Cluster.start(command, Cluster.NODES, folder)) {
            List<Row> rows = measure("session on the leader", cluster, cluster::run);
            try (RemoteClient<Boolean> client = ServingNode.connect(cluster.askAll("address"))) {
                rows.addAll(measure("remote client", cluster, load -> load.run(client::propose)));
            }
            cluster.requireEqualNodes();
            return rows;
        } finally {
            BenchFolder.end(folder);
        }
    }

    private List<Row> measureObject(Path parent) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        List<String> command = Library.JANGADA.command(ObjectNode.class.getName(), heapMebibytes);
        try (Cluster cluster = Cluster.start(command, Cluster.NODES, folder)) {
            List<Row> rows = measure("object on the leader", cluster, cluster::run);
            cluster.requireEqualNodes();
            return rows;
        } finally {
            BenchFolder.end(folder);
        }
    }

    private List<Row> measure(String name, Cluster cluster, Route route) throws IOException, InterruptedException {
        for (int second = 0; second < warmUpSeconds; second++) {
            route.run(Load.closed(CLIENTS.get(second % CLIENTS.size()), Load.SMALL, 1));
        }
        List<Row> rows = new ArrayList<>();
        for (int clients : CLIENTS) {
            Load load = Load.closed(clients, Load.SMALL, seconds);
            rows.add(new Row(name, clients, cluster.processes().measure(() -> route.run(load))));
        }
        return rows;
    }

    private static Table table(List<Row> measured) {
        Map<Integer, Double> leaderRates = new HashMap<>();
        List<List<@Nullable Object>> rows = new ArrayList<>();
        measured.stream().sorted(Comparator.comparingInt(Row::clients)).forEach(row -> {
            Load.Result result = row.measured().result();
            if (row.route().equals(LEADER)) {
                leaderRates.put(row.clients(), result.perSecond());
            }
            rows.add(Arrays.asList(
                    row.clients(),
                    row.route(),
                    result.perSecond(),
                    100 * result.perSecond() / Objects.requireNonNull(leaderRates.get(row.clients())),
                    result.median(),
                    result.p99(),
                    Figure.CPU.of(row.measured()),
                    Figure.CLIENT_CPU.of(row.measured())));
        });
        return new Table(
                "Routes of a command",
                "Jangada with one group and commands of 256 bytes. The leader and the follower propose without a"
                        + " session. The remote client runs in a fourth process, with one session.",
                List.of(
                        "in progress",
                        "route",
                        Figure.RATE.title,
                        "% of leader",
                        Figure.P50.title,
                        Figure.P99.title,
                        Figure.CPU.title,
                        Figure.CLIENT_CPU.title),
                rows);
    }
}
