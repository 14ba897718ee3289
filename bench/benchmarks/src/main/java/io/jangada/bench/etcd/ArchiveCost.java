package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures updates without and with continuous backups to a folder, and the replay of these updates. */
public final class ArchiveCost {
    /** The default of {@code backup-interval}. */
    private static final Duration BACKUP_INTERVAL = Duration.ofSeconds(10);

    private ArchiveCost() {}

    public static void run(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        ServerProgram server = system.server();
        List<String> command = new ArrayList<>(server.command(ServerProgram.QUOTA_BYTES));
        try (EtcdCluster cluster = EtcdCluster.start(command, BenchFolder.begin(settings.folder()))) {
            update("updates without an archive", cluster, settings, figures);
        }
        String url = "file:" + settings.folder().resolve("archive").toAbsolutePath();
        command.add("--backup-url=" + url);
        try (EtcdCluster cluster = EtcdCluster.start(command, BenchFolder.begin(settings.folder()))) {
            update("updates with an archive", cluster, settings, figures);
            Thread.sleep(BACKUP_INTERVAL);
        }
        long begin = System.nanoTime();
        String key = KubernetesKeys.key(0).toStringUtf8();
        server.run(Map.of(), "backup", "history", url, key, "--temp-dir=" + settings.folder());
        figures.lower("'backup history' of all writes", "s", (System.nanoTime() - begin) / 1e9);
    }

    private static void update(String row, EtcdCluster cluster, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        new KubernetesRun(cluster, settings, KubernetesLoad.UPDATE)
                .measure(KubernetesLoad.UPDATE, settings.time())
                .addRate(row, figures);
        figures.lower(row, "resident MiB", (double) cluster.processes().largestMebibytes());
    }
}
