package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import io.jangada.cli.load.ClosedLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Measures the start, the memory and the CPU time of one member with default settings, for a fixed amount of work.
 *
 * @param passes how often each key is written
 * @param quiet the time without requests before the last measurement
 */
public record Footprint(int passes, Duration quiet) {
    public static final Footprint USUAL = new Footprint(8, Duration.ofSeconds(40));

    private static final int KEYS = 5_000;
    private static final int CLIENTS = 50;
    private static final int VALUE_BYTES = 4_096;
    private static final Duration AFTER_START = Duration.ofSeconds(3);
    private static final ByteString TEXT =
            ByteString.copyFromUtf8(HexFormat.of().formatHex(Load.randomBytes(2 << 20)));

    /** Measures the servers one after the other. */
    public Table run(List<ServerProgram> servers, Path parent) throws IOException, InterruptedException {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (ServerProgram server : servers) {
            rows.add(measure(server, parent));
        }
        return new Table(
                "Footprint",
                "One member with default settings gets " + passes + " times 5,000 puts of 4 KiB, with a compaction"
                        + " after each pass. Memory is resident memory; the last figure follows " + quiet.toSeconds()
                        + " s without requests.",
                List.of("system", "first put s", "empty MiB", "CPU s of the work", "MiB after it", "quiet MiB"),
                rows);
    }

    private List<@Nullable Object> measure(ServerProgram server, Path parent) throws IOException, InterruptedException {
        server.version();
        Path folder = BenchFolder.begin(parent);
        long begin = System.nanoTime();
        try (EtcdCluster cluster = EtcdCluster.start(server.withDefaults(), 1, folder)) {
            EtcdClient client = cluster.client();
            Processes member = cluster.processes();
            put(client, 0).join();
            List<@Nullable Object> row = new ArrayList<>(List.of(server.title(), (System.nanoTime() - begin) / 1e9));
            Thread.sleep(AFTER_START.toMillis());
            row.add((double) member.residentMebibytes());
            Duration before = member.cpuTime();
            for (int pass = 0; pass < passes; pass++) {
                ClosedLoop.counted((sender, number) -> put(client, (int) number * CLIENTS + sender), CLIENTS, KEYS)
                        .await();
                client.compactions().start(Compactions.NO_WATCH);
                client.compactions().await();
            }
            row.add(member.cpuTime().minus(before).toNanos() / 1e9);
            row.add((double) member.residentMebibytes());
            Thread.sleep(quiet.toMillis());
            row.add((double) member.residentMebibytes());
            return row;
        } finally {
            BenchFolder.end(folder);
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
