package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Counters;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The scenario that counts the work of a command and of a read that are alone in their batch. */
final class RequestCounts {
    /** The system property with a folder that receives the bytecodes of each method. */
    private static final String METHODS = "jangada.bench.methods";

    private static final int GROUPS = 1_000;

    private final List<List<@Nullable Object>> rows = new ArrayList<>();
    private final Path folder;

    private RequestCounts(Path folder) {
        this.folder = folder;
    }

    static Table run(ScenarioSetup setup) throws IOException, InterruptedException {
        RequestCounts counts = new RequestCounts(BenchFolder.begin(setup.parent()));
        try {
            counts.stepped(1, 2_000);
            counts.stepped(GROUPS, 30_000);
            Load one = Load.closed(1, Load.SMALL, setup.seconds());
            setup.withCluster(
                    Cluster.NODES,
                    List.of(),
                    cluster -> counts.count(
                            "3 processes",
                            cluster,
                            false,
                            () -> cluster.run(one),
                            () -> Load.Result.of(cluster.leader().ask("reads " + one))));
        } finally {
            BenchFolder.end(counts.folder);
        }
        return new Table(
                "Counters",
                "The work of all three members for one request. Only the stepped rows repeat exactly; they have no"
                        + " sockets, and no compiler that removes allocations.",
                List.of("request", "allocated B", "messages", "system calls", "bytecodes", "heap B"),
                counts.rows);
    }

    static Cluster startStepped(int groups, Path folder) throws IOException {
        List<String> command = Library.JANGADA.command(
                SteppedHosts.class.getName(),
                1_024,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MarkSweepAlwaysCompactCount=1",
                "-D" + BenchedGroups.PROPERTY + "=" + groups);
        return Cluster.start(command, 1, Files.createTempDirectory(folder, "stepped"));
    }

    private void stepped(int groups, int requests) throws IOException, InterruptedException {
        try (Cluster cluster = startStepped(groups, folder)) {
            MeasuredProcess hosts = cluster.leader();
            double allocated = Double.parseDouble(hosts.ask("allocated")) / groups;
            String name = Table.text(groups) + " stepped";
            Counters counters = count(
                    name,
                    cluster,
                    true,
                    () -> Load.Result.of(hosts.ask("commands " + requests)),
                    () -> Load.Result.of(hosts.ask("reads " + requests)));
            if (groups > 1) {
                GroupCounts many = GroupCounts.of(hosts, counters, groups);
                rows.add(Arrays.asList("command of 300 ms, " + name, null, null, null, many.slowBytecodes(), null));
                rows.add(Arrays.asList(
                        "command to an idle group, " + name, null, null, null, many.singleBytecodes(), null));
                rows.add(Arrays.asList("new group, " + name, allocated, many.messages(), null, null, null));
                rows.add(Arrays.asList("idle replica, " + name, null, null, null, null, many.heapBytes()));
            }
        }
    }

    private Counters count(
            String name, Cluster cluster, boolean stepped, Processes.Execution commands, Processes.Execution reads)
            throws IOException, InterruptedException {
        Counters counters = new Counters(cluster.processes(), folder);
        List<Processes.Execution> loads = List.of(commands, reads);
        int next = rows.size();
        for (Processes.Execution load : loads) {
            load.run();
            rows.add(Arrays.asList(
                    (load.equals(commands) ? "command, " : "read, ") + name,
                    counters.allocatedBytes(load),
                    stepped ? Double.valueOf(cluster.leader().ask("messages")) : null,
                    stepped ? null : counters.systemCalls(load),
                    null,
                    null));
        }
        for (Processes.Execution load : loads) {
            List<@Nullable Object> row = rows.get(next++);
            Map<String, Double> methods = counters.bytecodes(load);
            row.set(4, GroupCounts.sum(methods));
            if (System.getProperty(METHODS) != null) {
                Files.write(
                        Path.of(System.getProperty(METHODS), row.get(0) + ".txt"),
                        methods.entrySet().stream()
                                .sorted(Map.Entry.<String, Double>comparingByValue()
                                        .reversed())
                                .map(method -> Math.round(method.getValue()) + " " + method.getKey())
                                .toList());
            }
        }
        return counters;
    }
}
