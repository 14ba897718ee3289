package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.objects.ReplicatedClient;
import io.jangada.session.SessionOptions;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The loads of a replicated object. Each command changes two random rows, and each query reads one. */
public final class ObjectCosts {
    static final int CLIENTS = 1_024;

    private static final int FEW_ROWS = 1_000;
    private static final int MANY_ROWS = 1_000_000;
    private static final int SNAPSHOT_ROWS = 500_000;
    private static final int SNAPSHOT_ROW_CHARACTERS = 1_000;
    private static final int SNAPSHOT_CLIENTS = 64;

    /** The state may use a quarter of the heap, and each row counts with more than its string. */
    private static final int HEAP_MEBIBYTES = 3_584;

    private ObjectCosts() {}

    public static void small(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        SessionOptions options = SessionOptions.DEFAULT.withWaiting(true).withMaxInFlight(CLIENTS);
        try (Cluster cluster = start(system, settings);
                ReplicatedClient<ObjectNode.Bank> client = ReplicatedClient.start(
                        cluster.askAll("address"), builder -> builder.insecure().options(options))) {
            MeasuredProcess leader = fill(cluster, FEW_ROWS, 0);
            MeasuredProcess follower = cluster.followers().getFirst();
            Map<String, RawCommands.Route> routes = new LinkedHashMap<>();
            routes.put("commands", cluster::run);
            routes.put("from a follower", load -> Load.Result.of(follower.ask("load " + load)));
            routes.put("from a client", load -> load.run(_ -> client.execute(ObjectNode.Transfer.among(FEW_ROWS))));
            routes.put("queries", load -> Load.Result.of(leader.ask("reads " + load)));
            RawCommands.measureRoutes(cluster, routes, settings, figures);
        }
    }

    /** Measures the set-up of the README. */
    public static void secret(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Cluster cluster = start(system, settings, JangadaNode.SECRET)) {
            fill(cluster, FEW_ROWS, 0);
            RawCommands.measureRoutes(cluster, Map.of("commands with a secret", cluster::run), settings, figures);
        }
    }

    public static void large(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Cluster cluster = start(system, settings)) {
            int rows = settings.scaled(MANY_ROWS);
            fill(cluster, rows, 0);
            RawCommands.measureRoutes(cluster, Map.of(Figures.count(rows) + " rows", cluster::run), settings, figures);
        }
        try (Cluster cluster = start(system, settings, JangadaNode.LONG_LOG)) {
            int rows = settings.scaled(SNAPSHOT_ROWS);
            MeasuredProcess leader = fill(cluster, rows, SNAPSHOT_ROW_CHARACTERS);
            RawCommands.warmUpRoutes(List.of(cluster::run), settings);
            String size = rows * SNAPSHOT_ROW_CHARACTERS / 1_000_000 + " MB, 64 in flight";
            Load timed = Load.closed(SNAPSHOT_CLIENTS, Load.SMALL, settings.seconds());
            add(size + ", no snapshot", cluster.run(timed), figures);
            Load endless = Load.closed(SNAPSHOT_CLIENTS, Load.SMALL, Integer.MAX_VALUE);
            add(size + ", during a snapshot", Load.Result.of(leader.ask("snapshot " + endless)), figures);
            cluster.requireEqualNodes();
        }
    }

    private static Cluster start(Contender system, Settings settings, String... properties) throws IOException {
        List<String> command = Cluster.command(system, ObjectNode.class.getName(), HEAP_MEBIBYTES, properties);
        return Cluster.start(command, settings.folder());
    }

    /** Creates the rows, and returns the leader. */
    private static MeasuredProcess fill(Cluster cluster, int rows, int characters) throws IOException {
        cluster.leader().ask("fill " + rows + " " + characters);
        cluster.askAll("rows");
        return cluster.leader();
    }

    private static void add(String row, Load.Result result, Figures figures) {
        figures.higher(row, "per second", result.perSecond());
        figures.lower(row, "slowest ms", result.longest() / 1e3);
    }
}
