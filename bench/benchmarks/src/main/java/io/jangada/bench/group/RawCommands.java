package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.remote.RemoteClient;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The loads that send raw commands to one group. */
public final class RawCommands {
    private static final int CLIENTS = 1_024;

    /** Executes a load in one process. */
    interface Route {
        Load.Result run(Load load) throws IOException, InterruptedException;
    }

    private RawCommands() {}

    public static void closedLoops(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Cluster cluster = Cluster.start(Cluster.rawNode(system), settings.folder())) {
            cluster.warmUp(settings.warmUpSeconds());
            for (int clients : List.of(1, 64, CLIENTS)) {
                cluster.measure(Load.closed(clients, Load.SMALL, settings.seconds()))
                        .addRateAndLatency(Figures.count(clients) + " of 256 B in flight", figures);
            }
            cluster.measure(Load.closed(256, Load.LARGE, settings.seconds()))
                    .addRateAndLatency("256 of 4 KiB in flight", figures);
            cluster.requireEqualNodes();
        }
    }

    public static void secret(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        measureProtection("with a secret", Cluster.rawNode(system, JangadaNode.SECRET), settings, figures);
        measureProtection("in plain text", Cluster.rawNode(system), settings, figures);
    }

    private static void measureProtection(String name, List<String> command, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Cluster cluster = Cluster.start(command, settings.folder())) {
            cluster.warmUp(settings.warmUpSeconds());
            for (int bytes : List.of(Load.SMALL, Load.LARGE)) {
                // Buffers and compiled code first adapt to the new load.
                cluster.run(Load.closed(CLIENTS, bytes, 1));
                cluster.measure(Load.closed(CLIENTS, bytes, settings.seconds()))
                        .addRate("1,024 of " + Figures.count(bytes) + " B in flight, " + name, figures);
            }
            cluster.requireEqualNodes();
        }
    }

    public static void warmUp(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Cluster cluster = Cluster.start(Cluster.rawNode(system), settings.folder())) {
            int first = 5 * settings.seconds();
            cluster.measure(Load.closed(1, Load.SMALL, first)).addRate("first " + first + " s", figures);
            cluster.run(Load.closed(1, Load.SMALL, settings.warmUpSeconds()));
            cluster.measure(Load.closed(1, Load.SMALL, settings.seconds())).addRate("after the warm-up", figures);
            cluster.requireEqualNodes();
        }
    }

    public static void forwarding(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Cluster cluster = Cluster.start(Cluster.rawNode(system), settings.folder())) {
            MeasuredProcess follower = cluster.followers().getFirst();
            Map<String, Route> routes = new LinkedHashMap<>();
            routes.put("on the leader", cluster::run);
            routes.put("on a follower", load -> Load.Result.of(follower.ask("load " + load)));
            measureRoutes(cluster, routes, settings, figures);
        }
        try (Cluster cluster = Cluster.start(system.java(ServingNode.class.getName(), 1_024), settings.folder());
                RemoteClient<Boolean> client = ServingNode.connect(cluster.askAll("address"))) {
            Map<String, Route> routes = new LinkedHashMap<>();
            routes.put("in a session on the leader", cluster::run);
            routes.put("from a remote client", load -> load.run(client::propose));
            measureRoutes(cluster, routes, settings, figures);
        }
    }

    /** Measures each route with 1,024 requests in flight and with one, after a warm-up in which they take turns. */
    static void measureRoutes(Cluster cluster, Map<String, Route> routes, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        warmUpRoutes(List.copyOf(routes.values()), settings);
        for (Map.Entry<String, Route> route : routes.entrySet()) {
            Load many = Load.closed(CLIENTS, Load.SMALL, settings.seconds());
            cluster.processes()
                    .measure(() -> route.getValue().run(many))
                    .addRate(route.getKey() + ", 1,024 in flight", figures);
            Load.Result alone = route.getValue().run(Load.closed(1, Load.SMALL, settings.seconds()));
            figures.lower(route.getKey() + ", 1 in flight", "p50 µs", alone.median());
        }
        cluster.requireEqualNodes();
    }

    static void warmUpRoutes(List<Route> routes, Settings settings) throws IOException, InterruptedException {
        for (int second = 0; second < settings.warmUpSeconds(); second++) {
            int clients = second / routes.size() % 3 == 1 ? 1 : CLIENTS;
            routes.get(second % routes.size()).run(Load.closed(clients, Load.SMALL, 1));
        }
    }
}
