package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Counters;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import io.jangada.cli.load.ClosedLoop;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Counts the work of the server of Jangada for fixed numbers of requests. */
public record ServerCounts(ServerProgram server, int members) {
    private static final int KEYS = 500;
    private static final int VALUE_BYTES = 4_096;
    private static final int LEASES = 32;
    private static final int FIRST_PUTS = 40_000;
    private static final int FIRST_CLIENTS = 50;

    /** The optimizing compiler removes other allocations in each run. */
    private static final String REPEATABLE = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    /** Heartbeats would make the counts depend on the duration of a load. */
    private static final List<String> FEW_HEARTBEATS = List.of("--heartbeat-interval=1000", "--election-timeout=5000");

    /** Counts the work for a put, a get, a lease renewal and a page. */
    public Table ofRequests(Path parent) throws IOException, InterruptedException {
        server.version();
        List<String> command =
                new ArrayList<>(new ServerProgram(server.title(), server.program(), REPEATABLE).withDefaults());
        command.addAll(FEW_HEARTBEATS);
        Path folder = BenchFolder.begin(parent);
        try (EtcdCluster cluster = EtcdCluster.start(command, members, folder)) {
            return new Table(
                    "Counters of the server",
                    "The work of all members for one request. Values have 4 KiB, and a page has 500 keys.",
                    List.of("request", "allocated B", "system calls", "bytecodes", "messages"),
                    count(cluster, loads(cluster.client()), new Counters(cluster.processes(), folder)));
        } finally {
            BenchFolder.end(folder);
        }
    }

    private static Map<String, Processes.Execution> loads(EtcdClient etcd) throws IOException, InterruptedException {
        KubernetesClient client = new KubernetesClient(etcd, new KubernetesKeys(KEYS, VALUE_BYTES));
        etcd.findLeader();
        client.createKeys();
        Map<String, Processes.Execution> loads = new LinkedHashMap<>();
        loads.put("get", oneAtATime(KEYS, (sender, number) -> client.get((int) number)));

        loads.put("put", oneAtATime(KEYS, (sender, number) -> client.put((int) number)));
        loads.put(
                "renewal, 32 in flight",
                () -> Load.Result.of(RenewalLoad.run(
                        etcd.leader(), LEASES, renewal -> ClosedLoop.counted(renewal, LEASES, 500 * LEASES))));
        // Pages come last: their threads end after a pause, and the allocations of an ended thread are not counted.
        loads.put("page", oneAtATime(50, (sender, number) -> client.randomPage()));
        return loads;
    }

    private static Processes.Execution oneAtATime(int count, ClosedLoop.Target request) {
        return () -> Load.Result.of(ClosedLoop.counted(request, 1, count).await());
    }

    /** The counts of bytecodes and of messages leave additional work in the servers, so they come last. */
    private static List<List<@Nullable Object>> count(
            EtcdCluster cluster, Map<String, Processes.Execution> loads, Counters counters)
            throws IOException, InterruptedException {
        Map<Processes.Execution, List<@Nullable Object>> rows = new LinkedHashMap<>();
        for (Map.Entry<String, Processes.Execution> named : loads.entrySet()) {
            Processes.Execution load = named.getValue();
            load.run();
            // Members compare their keys every 20 seconds, which raises one of two counts.
            double first = counters.allocatedBytes(load);
            double bytes = Math.min(first, counters.allocatedBytes(load));
            rows.put(load, Arrays.asList(named.getKey(), bytes, counters.systemCalls(load), null, null));
        }
        for (var row : rows.entrySet()) {
            double first = bytecodes(counters, row.getKey());
            row.getValue().set(3, Math.min(first, bytecodes(counters, row.getKey())));
        }
        for (var row : rows.entrySet()) {
            double before = cluster.receivedMessages();
            long requests = row.getKey().run().operations();
            row.getValue().set(4, (cluster.receivedMessages() - before) / requests);
        }
        cluster.client().requireEqualMembers();
        return List.copyOf(rows.values());
    }

    private static double bytecodes(Counters counters, Processes.Execution load)
            throws IOException, InterruptedException {
        return counters.bytecodes(load).values().stream().reduce(0.0, Double::sum);
    }

    /** Counts the classes and the compiled code of one member with default settings. */
    public Table ofStart(Path parent) throws IOException, InterruptedException {
        server.version();
        Path folder = BenchFolder.begin(parent);
        try (EtcdCluster cluster = EtcdCluster.start(server.withDefaults(), 1, folder)) {
            KubernetesClient client = new KubernetesClient(cluster.client(), new KubernetesKeys(KEYS, VALUE_BYTES));
            client.put(0).join();
            List<@Nullable Object> start = jvmCounts("first put", cluster.process(0));
            ClosedLoop.counted(
                            (sender, number) -> client.put((int) (number * FIRST_CLIENTS + sender) % KEYS),
                            FIRST_CLIENTS,
                            FIRST_PUTS)
                    .await();
            cluster.client().compactions().start(Compactions.NO_WATCH);
            cluster.client().compactions().await();
            return new Table(
                    "Counters of the server's start",
                    "The totals of one member since its start. Compiled bytes are bytecodes, with inlined methods.",
                    List.of("after", "loaded classes", "not from the class archive", "compiled B"),
                    List.of(start, jvmCounts("40,000 puts and a compaction", cluster.process(0))));
        } finally {
            BenchFolder.end(folder);
        }
    }

    private static List<@Nullable Object> jvmCounts(String moment, ProcessHandle member) throws IOException {
        Properties counts = new Properties();
        counts.load(new StringReader(ThreadDump.jcmd(member.pid(), "PerfCounter.print")));
        ToDoubleFunction<String> count = name -> Double.parseDouble(counts.getProperty(name));
        double parsed = count.applyAsDouble("java.cls.loadedClasses");
        return Arrays.asList(
                moment,
                parsed + count.applyAsDouble("java.cls.sharedLoadedClasses"),
                parsed,
                count.applyAsDouble("sun.ci.standardBytes") + count.applyAsDouble("sun.ci.osrBytes"));
    }
}
