package io.jangada.bench.etcd;

import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Fills a cluster of Jangada, and measures the tasks of an operator while clients update the keys. */
public final class LargeStore {
    private static final int KEYS = 10_000_000;
    private static final double MEBIBYTE = 1 << 20;

    /** A key needs less than 250 bytes in the index of the server, which may use 45 % of the heap. */
    private static final long HEAP_BYTES_PER_KEY = 3 * 200;

    private static final int MIN_HEAP_MEBIBYTES = 1_024;

    private final EtcdCluster cluster;
    private final EtcdClient client;
    private final KubernetesKeys keys;
    private final Figures figures;

    private LargeStore(EtcdCluster cluster, KubernetesKeys keys, Figures figures) {
        this.cluster = cluster;
        this.client = cluster.client();
        this.keys = keys;
        this.figures = figures;
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    public static void oneMember(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        run(system, 1, 3_200, settings, figures);
    }

    public static void threeMembers(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        run(system, 3, 256, settings, figures);
    }

    private static void run(Contender system, int members, int valueBytes, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        int count = settings.scaled(KEYS);
        long heapMebibytes = Math.max(MIN_HEAP_MEBIBYTES, (count * HEAP_BYTES_PER_KEY) >> 20);
        ServerProgram server = system.server().withHeap(heapMebibytes);
        List<String> command = new ArrayList<>(server.command(ServerProgram.QUOTA_BYTES + 4L * count * valueBytes));
        command.add("--backup-format=jangada");
        try (EtcdCluster cluster = EtcdCluster.start(command, members, settings.folder())) {
            new LargeStore(cluster, new KubernetesKeys(count, valueBytes), figures).measure(server, members, settings);
        }
    }

    private void measure(ServerProgram server, int members, Settings settings)
            throws IOException, InterruptedException {
        KubernetesClient requests = new KubernetesClient(client, keys);
        measure("create " + Figures.count(keys.count()) + " keys", false, requests::createKeys);
        measure("updates alone", true, () -> Thread.sleep(settings.time()));
        measure("pages of 500", true, () -> {
            ClosedLoop pages = ClosedLoop.timed((_, _) -> requests.changingPage(), 1, settings.time());
            figures.higher("pages of 500", "per second", pages.await().perSecond());
        });
        long revision = client.status(client.leaderIndex()).getHeader().getRevision();
        measure("compaction", true, () -> compact(revision));
        Path backup = settings.folder().resolve("backup");
        measure("backup", true, () -> {
            String endpoint = "--endpoints=" + cluster.clientUrl(client.leaderIndex());
            server.run(Map.of(), "snapshot", "save", backup.toString(), endpoint);
        });
        Files.delete(backup);
        compact(Long.MAX_VALUE);
        measure("kill and restart", members > 1, () -> cluster.restart((client.leaderIndex() + 1) % members));
        if (members > 1) {
            compact(Long.MAX_VALUE);
            measure("replace a member", true, () -> cluster.replace((client.leaderIndex() + 1) % members));
            client.requireEqualMembers();
        }
    }

    private void compact(long revision) {
        client.compactions().start(() -> revision);
        client.compactions().await();
    }

    /** Runs a task, during updates if it is {@code loaded}. The sizes are those of the largest member afterwards. */
    private void measure(String row, boolean loaded, Task task) throws IOException, InterruptedException {
        client.settle();
        long term = client.status(client.leaderIndex()).getRaftTerm();
        WatchedUpdates updates = loaded
                ? new WatchedUpdates(client, keys, KubernetesLoad.UPDATE.clients, Duration.ofDays(1), false)
                : null;
        long begin = System.nanoTime();
        task.run();
        figures.lower(row, "s", (System.nanoTime() - begin) / 1e9);
        if (updates != null) {
            updates.stop();
            Latencies.Summary summary = updates.await();
            figures.higher(row, "updates per second", summary.perSecond());
            figures.lower(row, "longest update ms", summary.nanos().getMaxValue() / 1e6);
        }
        long newTerms = client.status(client.leaderIndex()).getRaftTerm() - term;
        figures.lower(row, "new terms", (double) newTerms);
        figures.lower(row, "resident MiB", (double) cluster.processes().largestMebibytes());
        figures.lower(row, "folder MiB", cluster.largestFolderBytes() / MEBIBYTE);
    }
}
