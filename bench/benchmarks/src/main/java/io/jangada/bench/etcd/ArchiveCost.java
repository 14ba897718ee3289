package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import io.jangada.cli.load.Latencies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Measures updates without and with continuous backups to a folder, and the replay of these updates. */
public record ArchiveCost(ServerProgram server, LargeStore.Size size, Duration warmUp) {
    /** Starts two clusters in turn, measures them and stops them. */
    public Table run(Path parent) throws IOException, InterruptedException {
        return new Table(
                "Continuous backup",
                "The load 'update' on " + size.keys() + " keys with values of " + size.valueBytes()
                        + " bytes. The replay"
                        + " is 'jangada backup history' of all writes, including the start of Java.",
                List.of("archive", "updates per second", "resident MiB", "seconds of writes", "seconds of replay"),
                List.of(measure(parent, false), measure(parent, true)));
    }

    private List<@Nullable Object> measure(Path parent, boolean archived) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        String url = "file:" + folder.resolve("archive").toAbsolutePath();
        List<String> command = new ArrayList<>(server.command(ServerProgram.QUOTA_BYTES));
        if (archived) {
            command.add("--backup-url=" + url);
        }
        try {
            List<@Nullable Object> row = new ArrayList<>(List.of(archived ? "on" : "off"));
            try (EtcdCluster cluster = EtcdCluster.start(command, size.members(), folder)) {
                row.addAll(write(cluster));
                // The default of backup-interval.
                Thread.sleep(archived ? 10_000 : 0);
            }
            row.add(archived ? replaySeconds(url, folder) : null);
            System.err.println("Continuous backup: " + row);
            return row;
        } finally {
            BenchFolder.end(folder);
        }
    }

    private List<Object> write(EtcdCluster cluster) throws IOException, InterruptedException {
        KubernetesKeys keys = new KubernetesKeys(size.keys(), size.valueBytes());
        int clients = KubernetesLoad.UPDATE.clients;
        long begin = System.nanoTime();
        new KubernetesClient(cluster.client(), keys).createKeys();
        new WatchedUpdates(cluster.client(), keys, clients, warmUp, true).await();
        Latencies.Summary updates =
                new WatchedUpdates(cluster.client(), keys, clients, Duration.ofSeconds(size.seconds()), true).await();
        double seconds = (System.nanoTime() - begin) / 1e9;
        long resident = 0;
        for (ProcessHandle member : cluster.processes().handles()) {
            resident = Math.max(resident, new Processes(List.of(member)).residentMebibytes());
        }
        return List.of(updates.perSecond(), resident, seconds);
    }

    private double replaySeconds(String url, Path folder) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        server.run(Map.of(), "backup", "history", url, KubernetesKeys.key(0).toStringUtf8(), "--temp-dir=" + folder);
        return (System.nanoTime() - begin) / 1e9;
    }
}
