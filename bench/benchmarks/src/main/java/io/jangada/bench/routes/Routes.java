package io.jangada.bench.routes;

import io.jangada.bench.run.Contender.Kind;
import io.jangada.bench.run.Workload;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The table of the loads in this package. */
public final class Routes {
    private static final Set<Kind> WITH_ETCD = Set.of(Kind.BASELINE, Kind.ETCD);
    private static final Set<Kind> NO_PEER = Set.of(Kind.BASELINE);

    public static final List<Workload> ALL = List.of(
            route("watches", "puts until 1 or 1,000 watches have them; a replay", WITH_ETCD, WatchRoutes::run),
            route("commands", "get, put and status as processes", WITH_ETCD, ProcessRoutes::commands),
            route("start", "the start of a new only member", WITH_ETCD, ProcessRoutes::start),
            route("embedded", "the start of an embedded server", NO_PEER, LibraryRoutes::embedded),
            route("tls", "new connections, gets and updates with mTLS", WITH_ETCD, TlsRoutes::run),
            route("snapshots", "snapshot save and restore", WITH_ETCD, ProcessRoutes::snapshots),
            route("large-values", "values of 1 MiB; transactions of 128 puts", WITH_ETCD, RequestRoutes::large),
            route("requests", "JSON, locks, leases and tokens", WITH_ETCD, RequestRoutes::small),
            route("console", "the console's listing of 100,000 keys", NO_PEER, RequestRoutes::console),
            route("test-cluster", "the start of a cluster of the testkit", NO_PEER, LibraryRoutes::testCluster),
            route("spring", "the start of a Spring Boot application", NO_PEER, LibraryRoutes::spring),
            route("rollback", "the restore of a backup in the library", NO_PEER, LibraryRoutes::restore));

    private Routes() {}

    private static Workload route(String name, String description, Set<Kind> others, Route route) {
        return new Workload(
                name,
                "routes",
                description,
                others,
                (system, settings, figures) ->
                        route.run(new Installation(system, settings.folder()), new RouteRows(settings, figures)));
    }

    @FunctionalInterface
    private interface Route {
        void run(Installation system, RouteRows rows) throws IOException, InterruptedException;
    }
}
