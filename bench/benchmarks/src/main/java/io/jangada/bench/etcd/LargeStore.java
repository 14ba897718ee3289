package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Fills a cluster of Jangada, and measures the tasks of an operator while clients update the keys. */
public final class LargeStore {
    private static final double MEBIBYTE = 1 << 20;

    private final EtcdCluster cluster;
    private final EtcdClient client;
    private final KubernetesKeys keys;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();

    private LargeStore(EtcdCluster cluster, KubernetesKeys keys) {
        this.cluster = cluster;
        this.client = cluster.client();
        this.keys = keys;
    }

    /**
     * The size of a run.
     *
     * @param seconds the duration of the updates alone, and of the pages
     */
    public record Size(int members, int keys, int valueBytes, int seconds) {}

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** Starts new members, measures them and stops them. */
    public static Table run(ServerProgram server, Size size, Path parent) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        long quota = ServerProgram.QUOTA_BYTES + 4L * size.keys * size.valueBytes;
        List<String> command = new ArrayList<>(server.command(quota));
        command.add("--backup-format=jangada");
        try (EtcdCluster cluster = EtcdCluster.start(command, size.members, folder)) {
            LargeStore store = new LargeStore(cluster, new KubernetesKeys(size.keys, size.valueBytes));
            store.measure(server, size, folder);
            return new Table(
                    "Large store",
                    "Members: " + size.members + ". Keys: " + size.keys + " with values of " + size.valueBytes
                            + " bytes. The load 'update' runs during each task, except while the keys are created and"
                            + " while the only member restarts. Sizes are those of the largest member after the task.",
                    List.of(
                            "task",
                            "seconds",
                            "updates per second",
                            "longest update ms",
                            "new terms",
                            "resident MiB",
                            "folder MiB"),
                    store.rows);
        } finally {
            BenchFolder.end(folder);
        }
    }

    private void measure(ServerProgram server, Size size, Path folder) throws IOException, InterruptedException {
        KubernetesClient requests = new KubernetesClient(client, keys);
        Duration time = Duration.ofSeconds(size.seconds);
        measure("create the keys", false, requests::createKeys);
        measure("updates alone", true, () -> Thread.sleep(time.toMillis()));
        AtomicLong pages = new AtomicLong();
        measure(
                "pages",
                true,
                () -> pages.set(ClosedLoop.timed((sender, number) -> requests.changingPage(), 1, time)
                        .await()
                        .nanos()
                        .getTotalCount()));
        rows.get(rows.size() - 1).set(0, "pages of 500: " + pages.get() / size.seconds + " per second");
        long revision = client.status(client.leaderIndex()).getHeader().getRevision();
        measure("compaction", true, () -> compact(revision));
        measure(
                "backup",
                true,
                () -> server.run(
                        Map.of(),
                        "snapshot",
                        "save",
                        folder.resolve("backup").toString(),
                        "--endpoints=" + cluster.clientUrl(client.leaderIndex())));
        Files.delete(folder.resolve("backup"));
        compact(Long.MAX_VALUE);
        measure("kill and restart", size.members > 1, () -> cluster.restart(follower(size)));
        if (size.members > 1) {
            compact(Long.MAX_VALUE);
            measure("replace a member", true, () -> cluster.replace(follower(size)));
            client.requireEqualMembers();
        }
    }

    private int follower(Size size) {
        return (client.leaderIndex() + 1) % size.members;
    }

    private void compact(long revision) {
        client.compactions().start(() -> revision);
        client.compactions().await();
    }

    private void measure(String name, boolean loaded, Task task) throws IOException, InterruptedException {
        client.settle();
        long term = client.status(client.leaderIndex()).getRaftTerm();
        WatchedUpdates updates = loaded
                ? new WatchedUpdates(client, keys, KubernetesLoad.UPDATE.clients, Duration.ofDays(1), false)
                : null;
        long begin = System.nanoTime();
        task.run();
        List<@Nullable Object> row =
                new ArrayList<>(Arrays.asList(name, (System.nanoTime() - begin) / 1e9, null, null));
        if (updates != null) {
            updates.stop();
            Latencies.Summary summary = updates.await();
            row.set(2, summary.perSecond());
            row.set(3, summary.nanos().getMaxValue() / 1e6);
        }
        long resident = 0;
        for (ProcessHandle member : cluster.processes().handles()) {
            resident = Math.max(resident, new Processes(List.of(member)).residentMebibytes());
        }
        row.addAll(List.of(
                (int) (client.status(client.leaderIndex()).getRaftTerm() - term),
                resident,
                cluster.largestFolderBytes() / MEBIBYTE));
        rows.add(row);
        System.err.println("Large store: " + row);
    }
}
