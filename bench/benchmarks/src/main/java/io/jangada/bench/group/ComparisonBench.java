package io.jangada.bench.group;

import io.jangada.RaftHost;
import io.jangada.bench.etcd.ArchiveCost;
import io.jangada.bench.etcd.EtcdRequest;
import io.jangada.bench.etcd.EtcdServer;
import io.jangada.bench.etcd.Footprint;
import io.jangada.bench.etcd.KubernetesLoad;
import io.jangada.bench.etcd.KubernetesRun;
import io.jangada.bench.etcd.KubernetesTables;
import io.jangada.bench.etcd.LargeStore;
import io.jangada.bench.etcd.RestoreCost;
import io.jangada.bench.etcd.ServerCounts;
import io.jangada.bench.etcd.ServerProgram;
import io.jangada.bench.etcd.SteadyState;
import io.jangada.bench.measure.Medians;
import io.jangada.bench.measure.Part;
import io.jangada.bench.measure.SystemUnderTest;
import io.jangada.bench.report.Report;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code ./jangada bench}, which measures Jangada and other systems under the same load. */
@Command(
        name = "jangada bench",
        description = "Measures how fast three nodes on this machine replicate commands. Each command is durable on a"
                + " majority of the nodes before its result counts. Needs 4 GiB of disk, or 20 GiB with --compare.")
public final class ComparisonBench extends ReportCommand {
    private static final int MAX_KEYS = 20_000_000;
    private static final int JRAFT_THREADS_PER_GROUP = 11;
    private static final int HOST_HEAP_MEBIBYTES = 2_048;
    private static final int SERVER_HEAP_MEBIBYTES = 512;

    /** A key needs less than 250 bytes in the index of the server, which may use 45 % of the heap. */
    private static final long HEAP_BYTES_PER_KEY = 3 * 200;

    /** The heap for the history between two compactions, and for the keys of small puts. */
    private static final int HISTORY_HEAP_MEBIBYTES = 128;

    @Option(
            names = "--compare",
            paramLabel = "NAME",
            split = ",",
            description = "Other systems to measure, separated by commas: jraft, ratis, microraft, and etcd, which is"
                    + " compared with the server of Jangada.")
    private List<String> names = List.of();

    @Option(
            names = "--only",
            paramLabel = "PART",
            split = ",",
            description = "The loads to measure (default: all except follower, remote, idle, steady, footprint, large,"
                    + " archive, restore and counters). For libraries: closed, and open, which includes closed. For"
                    + " Jangada: follower and remote. With --groups: closed and idle. For servers: put, range, txn;"
                    + " kubernetes, which is"
                    + " update, update-1, get, get-1, list, page, count, first-page, lease and small-put; steady;"
                    + " footprint; large, archive, restore and counters, which measure only Jangada.")
    private Set<Part> selected = EnumSet.noneOf(Part.class);

    @Option(
            names = "--groups",
            paramLabel = "N",
            split = ",",
            description = "Measures three hosts with each of these numbers of groups, and with one group for"
                    + " comparison. Works with --compare jraft.")
    private List<Integer> groups = List.of();

    @Option(
            names = "--server-warm-up",
            paramLabel = "SECONDS",
            defaultValue = "180",
            description = "Load before a server is measured as warm (default: ${DEFAULT-VALUE}).")
    private int serverWarmUpSeconds;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "20000",
            description = "Keys for the loads kubernetes, steady, large and archive (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "3",
            description = "Members for the loads large, archive and counters (default: ${DEFAULT-VALUE}).")
    private int members;

    @Option(
            names = "--value-bytes",
            paramLabel = "N",
            defaultValue = "4096",
            description = "Size of the values of these keys (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    @Option(
            names = "--steady-seconds",
            paramLabel = "N",
            defaultValue = "1800",
            description = "Duration of the load steady (default: ${DEFAULT-VALUE}).")
    private int steadySeconds;

    @Option(
            names = "--compact-seconds",
            paramLabel = "N",
            defaultValue = "300",
            description = "Time between the compactions of the load steady (default: ${DEFAULT-VALUE}).")
    private int compactSeconds;

    @Option(
            names = "--server",
            paramLabel = "FILE",
            description = "The program bin/etcd of another build of Jangada, to measure instead of this one.")
    private @Nullable String otherServer;

    private ComparisonBench() {
        super(3, 3);
    }

    public static void main(String[] args) {
        run(new ComparisonBench(), args);
    }

    @Override
    int libraryHeapMebibytes() {
        return groups.isEmpty() ? super.libraryHeapMebibytes() : heapMebibytes().orElse(HOST_HEAP_MEBIBYTES);
    }

    @Override
    Report measure() throws IOException, InterruptedException {
        if (!groups.isEmpty()) {
            return measureHosts();
        }
        if (selected.contains(Part.IDLE)) {
            throw invalid("--only has the load idle, which needs a number of groups; add --groups");
        }
        Set<Library> libraries = libraries();
        int warmUp = warmUpSeconds(libraries.size() > 1);
        int heap = libraryHeapMebibytes();
        int seconds = seconds();
        List<SystemUnderTest> systems = new ArrayList<>();
        if (includes(Part.CLOSED) || includes(Part.OPEN)) {
            libraries.forEach(library -> systems.add(new LibraryRun(library, heap, warmUp, includes(Part.OPEN))));
        }
        List<EtcdServer> servers = servers();
        systems.addAll(servers);
        KubernetesRun kubernetes = kubernetes();
        List<ServerProgram> programs = programs(kubernetes);
        if (systems.isEmpty() && programs.isEmpty() && !measuresRoutes() && !measuresSizes()) {
            throw invalid("--only has only loads for servers; add --compare etcd");
        }
        if (!servers.isEmpty()) {
            attempt(1, "the warm-up of the client", () -> EtcdServer.warmUpClient(folder()));
        }
        Comparison comparison = new Comparison();
        KubernetesTables results = new KubernetesTables(kubernetes);
        for (int round = 1; round <= rounds(); round++) {
            if (!systems.isEmpty()) {
                attempt(
                        round,
                        "the limits of the machine",
                        () -> comparison.addLimits(MachineLimits.measure(folder())));
            }
            for (SystemUnderTest system : systems) {
                attempt(round, system.title(), () -> comparison.add(system.title(), system.run(folder(), seconds)));
            }
            for (ServerProgram program : programs) {
                attempt(
                        round,
                        program.title() + " with the requests of Kubernetes",
                        () -> results.add(program.title(), kubernetes.run(program, folder())));
            }
        }
        List<Table> tables = new ArrayList<>(systems.isEmpty() ? List.of() : comparison.tables());
        tables.addAll(results.tables());
        tables.addAll(measureSizes());
        tables.addAll(measureRoutes());
        String method = "The systems take turns, by default with three nodes. Libraries warm up for " + warmUp + " s.";
        return new Report("Comparison", facts(method), tables, comparison.charts());
    }

    private Report measureHosts() throws IOException, InterruptedException {
        Set<Library> libraries = hostLibraries();
        int heap = libraryHeapMebibytes();
        int warmUp = warmUpSeconds(libraries.size() > 1);
        Set<Integer> counts = new TreeSet<>(groups);
        counts.add(1);
        BusyGroups busy = new BusyGroups(heap, warmUp, seconds());
        for (int round = 1; round <= rounds() && includes(Part.CLOSED); round++) {
            for (int count : counts) {
                for (Library library : libraries) {
                    BusyGroups.Setup setup = new BusyGroups.Setup(library, count);
                    attempt(round, library.title() + " with --groups " + count, () -> busy.run(setup, folder()));
                }
            }
        }
        List<Table> tables = new ArrayList<>(busy.tables());
        for (int count : selected.contains(Part.IDLE) ? groups : List.<Integer>of()) {
            for (Library library : libraries) {
                IdleGroups idle = new IdleGroups(library, count, heap, warmUp, seconds());
                tables.addAll(repeat(library.title() + " with " + count + " idle groups", () -> idle.run(folder())));
            }
        }
        tables.addAll(measureRoutes());
        String method = "Each group has a node on each of three hosts. The warm-up lasts " + warmUp + " s.";
        return new Report("Many groups", facts(method), tables, List.of());
    }

    /** Checks the options of a run with {@code --groups}, and returns its libraries. */
    private Set<Library> hostLibraries() throws IOException {
        for (int count : groups) {
            if (count < 1 || count > RaftHost.MAX_GROUPS) {
                throw invalid("--groups has " + count + "; each must be a number from 1 to " + RaftHost.MAX_GROUPS);
            }
        }
        Set<Library> libraries = libraries();
        if (names.contains(ServerProgram.ETCD) || !libraries.stream().allMatch(Library::hasHosts)) {
            throw invalid("--compare is " + String.join(",", names) + ", but --groups works only with jraft");
        }
        if (libraries.contains(Library.JRAFT)) {
            requireProcessIds(Cluster.NODES * JRAFT_THREADS_PER_GROUP * Collections.max(groups));
        }
        if (!EnumSet.of(Part.CLOSED, Part.IDLE, Part.FOLLOWER, Part.REMOTE).containsAll(selected)) {
            throw invalid("--only is " + selected + ", but --groups works only with closed, idle, follower and remote");
        }
        return libraries;
    }

    /** If Linux runs out of process ids, no program on the machine can start a thread. */
    private void requireProcessIds(int threads) throws IOException {
        Path file = Path.of("/proc/sys/kernel/pid_max");
        if (Files.isReadable(file)) {
            long limit = Long.parseLong(Files.readAllLines(file).get(0).strip());
            if (threads > limit * 9 / 10) {
                throw invalid("--groups is too large: SOFAJRaft needs about " + threads + " threads, and the system"
                        + " allows " + limit + " for all programs. Use fewer groups, or raise kernel.pid_max");
            }
        }
    }

    private boolean measuresSizes() {
        return Stream.of(Part.FOOTPRINT, Part.COUNTERS, Part.LARGE, Part.ARCHIVE, Part.RESTORE)
                .anyMatch(selected::contains);
    }

    private List<Table> measureSizes() throws InterruptedException {
        List<Table> tables = new ArrayList<>();
        if (selected.contains(Part.FOOTPRINT)) {
            List<ServerProgram> servers = names.contains(ServerProgram.ETCD)
                    ? List.of(jangada(0), ServerProgram.etcd())
                    : List.of(jangada(0));
            tables.addAll(repeat("the footprint", () -> Footprint.USUAL.run(servers, folder())));
        }
        if (selected.contains(Part.COUNTERS)) {
            ServerCounts counts = new ServerCounts(jangada(0), positive("--members", members));
            tables.addAll(repeat("the counters of requests", () -> counts.ofRequests(folder())));
            tables.addAll(repeat("the counters of the start", () -> counts.ofStart(folder())));
        }
        if (selected.contains(Part.LARGE)) {
            LargeStore.Size size = new LargeStore.Size(positive("--members", members), keys, valueBytes, seconds());
            tables.addAll(repeat("the large store", () -> LargeStore.run(jangada(keys), size, folder())));
        }
        if (selected.contains(Part.ARCHIVE)) {
            LargeStore.Size size = new LargeStore.Size(positive("--members", members), keys, valueBytes, seconds());
            ArchiveCost cost = new ArchiveCost(jangada(keys), size, Duration.ofSeconds(serverWarmUpSeconds));
            tables.addAll(repeat("the archive", () -> cost.run(folder())));
        }
        if (selected.contains(Part.RESTORE)) {
            tables.addAll(repeat("the restore", () -> new RestoreCost(jangada(0)).run(folder())));
        }
        return tables;
    }

    private boolean measuresRoutes() {
        return selected.contains(Part.FOLLOWER) || selected.contains(Part.REMOTE);
    }

    private List<Table> measureRoutes() throws InterruptedException {
        if (!measuresRoutes()) {
            return List.of();
        }
        RouteRun routes = new RouteRun(
                libraryHeapMebibytes(),
                warmUpSeconds(false),
                seconds(),
                selected.contains(Part.FOLLOWER),
                selected.contains(Part.REMOTE));
        return repeat("the routes of a command", () -> routes.run(folder()));
    }

    /** Runs a measurement in each round. Returns one table with the medians, or none if all rounds have failed. */
    private List<Table> repeat(String name, TableMeasurement measurement) throws InterruptedException {
        List<Table> results = new ArrayList<>();
        for (int round = 1; round <= rounds(); round++) {
            attempt(round, name, () -> results.add(measurement.run()));
        }
        return results.isEmpty() ? List.of() : List.of(Medians.ofTables(results));
    }

    private interface TableMeasurement {
        Table run() throws IOException, InterruptedException;
    }

    private boolean includes(Part part) {
        return selected.isEmpty() || selected.contains(part);
    }

    private Set<Library> libraries() {
        Set<Library> libraries = new LinkedHashSet<>(List.of(Library.JANGADA));
        for (String name : names) {
            if (!name.equals(ServerProgram.ETCD)) {
                libraries.add(Library.of(name)
                        .orElseThrow(() -> invalid("--compare has the unknown system '" + name
                                + "'; the known ones are jraft, ratis, microraft and etcd")));
            }
        }
        return libraries;
    }

    private List<EtcdServer> servers() {
        List<EtcdRequest> requests = Stream.of(EtcdRequest.values())
                .filter(request -> includes(request.part))
                .toList();
        if (!names.contains(ServerProgram.ETCD) || requests.isEmpty()) {
            return List.of();
        }
        int warmUp = positive("--server-warm-up", serverWarmUpSeconds);
        return List.of(
                new EtcdServer(jangada(0), warmUp, requests), new EtcdServer(ServerProgram.etcd(), warmUp, requests));
    }

    private KubernetesRun kubernetes() {
        // Each client of the updates needs its own key.
        int minKeys = KubernetesLoad.UPDATE.clients;
        if (keys < minKeys || keys > MAX_KEYS) {
            throw invalid("--keys is " + keys + "; it must be a number from " + minKeys + " to " + MAX_KEYS);
        }
        SteadyState steady = new SteadyState(
                positive("--steady-seconds", steadySeconds), positive("--compact-seconds", compactSeconds));
        return new KubernetesRun(
                Stream.of(KubernetesLoad.values())
                        .filter(load -> includes(Part.KUBERNETES) || includes(load.part))
                        .toList(),
                keys,
                positive("--value-bytes", valueBytes),
                positive("--server-warm-up", serverWarmUpSeconds),
                seconds(),
                selected.contains(Part.STEADY) ? steady : null);
    }

    /** Without etcd, the server of Jangada runs alone, but only if {@code --only} selects these loads. */
    private List<ServerProgram> programs(KubernetesRun run) {
        if (run.loads().isEmpty() && run.steady() == null) {
            return List.of();
        }
        if (names.contains(ServerProgram.ETCD)) {
            return List.of(jangada(keys), ServerProgram.etcd());
        }
        return selected.isEmpty() ? List.of() : List.of(jangada(keys));
    }

    /** Returns the server of Jangada with the heap of {@code --heap}, or with enough heap for these keys. */
    private ServerProgram jangada(int storedKeys) {
        int needed = HISTORY_HEAP_MEBIBYTES + (int) ((storedKeys * HEAP_BYTES_PER_KEY) >> 20);
        ServerProgram own = ServerProgram.jangada(heapMebibytes()
                .map(heap -> "-Xmx" + heap + "m")
                .orElse(needed > SERVER_HEAP_MEBIBYTES ? "-Xmx" + needed + "m" : ""));
        return otherServer == null ? own : new ServerProgram(own.title(), otherServer, own.javaOptions());
    }
}
