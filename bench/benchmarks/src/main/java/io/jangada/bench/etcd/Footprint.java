package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.cli.load.ClosedLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Measures the start, the memory and the CPU time of one member with default settings, for a fixed amount of work. */
public final class Footprint {
    private static final int PASSES = 8;
    private static final int KEYS = 5_000;
    private static final int CLIENTS = 50;
    private static final int VALUE_BYTES = 4_096;
    private static final ByteString TEXT =
            ByteString.copyFromUtf8(HexFormat.of().formatHex(Load.randomBytes(2 << 20)));

    private Footprint() {}

    /** Writes each key eight times, with a compaction after each pass, and then idles for the time of the warm-up. */
    public static void run(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        system.server().version();
        long begin = System.nanoTime();
        try (EtcdCluster cluster = EtcdCluster.start(system.server().withDefaults(), 1, settings.folder())) {
            EtcdClient client = cluster.client();
            Processes member = cluster.processes();
            put(client, 0).join();
            figures.lower("first put", "s", (System.nanoTime() - begin) / 1e9);
            Thread.sleep(settings.time());
            figures.lower("empty", "resident MiB", (double) member.residentMebibytes());
            Duration before = member.cpuTime();
            for (int pass = 0; pass < PASSES; pass++) {
                ClosedLoop.counted((sender, number) -> put(client, (int) number * CLIENTS + sender), CLIENTS, KEYS)
                        .await();
                client.compactions().start(Compactions.NO_WATCH);
                client.compactions().await();
            }
            figures.lower(
                    "40,000 puts of 4 KiB",
                    "CPU s",
                    member.cpuTime().minus(before).toNanos() / 1e9);
            figures.lower("after the puts", "resident MiB", (double) member.residentMebibytes());
            Thread.sleep(settings.warmUp());
            figures.lower(settings.warmUpSeconds() + " s later", "resident MiB", (double) member.residentMebibytes());
        }
    }

    private static CompletableFuture<?> put(EtcdClient client, int key) {
        int from = ThreadLocalRandom.current().nextInt(TEXT.size() - VALUE_BYTES);
        return client.leader()
                .call(
                        EtcdRequest.PUT_PATH,
                        EtcdRequest.put(KubernetesKeys.key(key), TEXT.substring(from, from + VALUE_BYTES)));
    }
}
