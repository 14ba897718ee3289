package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures hosts whose groups have no commands in progress, and the restart of one of them.
 *
 * @param settleSeconds the time between the last command and the measurement
 */
record IdleGroups(Library library, int groups, int heapMebibytes, int settleSeconds, int seconds) {

    Table run(Path parent) throws IOException, InterruptedException {
        List<@Nullable Object> row = new ArrayList<>(List.of(groups, library.title()));
        Path folder = BenchFolder.begin(parent);
        long begin = System.nanoTime();
        try (HostCluster hosts = HostCluster.start(library, groups, heapMebibytes, folder)) {
            hosts.warmUp(BusyGroups.CLIENTS, 0);
            row.add(secondsSince(begin));
            hosts.cluster().requireEqualNodes();
            TimeUnit.SECONDS.sleep(settleSeconds);
            measureCosts(hosts.cluster(), row);
            row.add(BenchFolder.bytes(folder) / (double) (Cluster.NODES << 20));
            measureRestart(hosts, row);
        } finally {
            BenchFolder.end(folder);
        }
        return new Table(
                "Idle groups: " + groups + " of " + library.title(),
                "The first start ends when each group has applied a command. Then the groups are idle. The CPU time is"
                        + " that of all three hosts; the other costs are for one host. For the restart, one host is"
                        + " killed. It has recovered when all its groups have applied their logs and have a leader.",
                Stream.of(
                                List.of("groups", "system", "first start s", "% of a core"),
                                List.of("sent B/s", "packets/s", "written B/s"),
                                HostUsage.COLUMNS,
                                List.of("disk MiB", "restart s", "recovered s"))
                        .flatMap(List::stream)
                        .toList(),
                List.of(row));
    }

    private void measureCosts(Cluster cluster, List<@Nullable Object> row) throws IOException, InterruptedException {
        Processes processes = cluster.processes();
        SentTraffic sent = SentTraffic.of(processes);
        long written = processes.writtenBytes();
        Duration cpu = processes.cpuTime();
        long begin = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        row.add(100 * processes.cpuTime().minus(cpu).toNanos() / 1e9 / secondsSince(begin));
        double hostSeconds = Cluster.NODES * secondsSince(begin);
        SentTraffic.addTo(row, sent, SentTraffic.of(processes), hostSeconds, hostSeconds);
        row.add((processes.writtenBytes() - written) / hostSeconds);
        HostUsage.of(cluster).addTo(row);
    }

    private static void measureRestart(HostCluster hosts, List<@Nullable Object> row)
            throws IOException, InterruptedException {
        MeasuredProcess host = hosts.cluster().nodes().get(0);
        host.kill();
        long begin = System.nanoTime();
        host.restart();
        host.ask("leaders");
        row.add(secondsSince(begin));
        hosts.cluster().requireEqualNodes();
        hosts.awaitLeaders();
        row.add(secondsSince(begin));
    }

    private static double secondsSince(long beginNanos) {
        return (System.nanoTime() - beginNanos) / 1e9;
    }
}
