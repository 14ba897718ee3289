package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.ClusterClient;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jangada bench put}: measures the rate and latency of puts. */
@Command(
        name = "put",
        description =
                "Puts keys with the prefix 'bench/' and prints the rate and latency. Each client waits for an answer"
                        + " before its next put.")
final class BenchPutCommand extends ClientCommand {
    private static final int MAX_CLIENTS = 1_000;
    private static final long MAX_NANOS = 60_000_000_000L;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "5000",
            description = "Number of measured puts (default: ${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of concurrent clients, each with its own connection (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "500",
            description = "Number of puts before the measurement (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            defaultValue = "256",
            description = "Size of each value (default: ${DEFAULT-VALUE}).")
    private int valueSize;

    @Override
    public Integer call() throws InterruptedException {
        requireAtLeast("--count", count, 1);
        requireAtLeast("--clients", clients, 1);
        requireAtLeast("--warm-up", warmUp, 0);
        requireAtLeast("--value-size", valueSize, 0);
        if (clients > MAX_CLIENTS) {
            throw new ConfigException("Cannot use --clients " + clients + ": it must be at most " + MAX_CLIENTS + ".");
        }
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            List<ClusterClient> connections = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                connections.add(clusterClient());
            }
            run(threads, connections, warmUp);
            long start = System.nanoTime();
            Histogram latencies = run(threads, connections, count);
            print(latencies, (System.nanoTime() - start) / 1e9);
        } finally {
            threads.shutdownNow();
        }
        return ExitCode.OK;
    }

    /** Distributes the puts among the clients and returns the latencies of all. */
    private Histogram run(ExecutorService threads, List<ClusterClient> connections, int puts)
            throws InterruptedException {
        List<Future<Histogram>> running = new ArrayList<>();
        for (int i = 0; i < connections.size(); i++) {
            ClusterClient connection = connections.get(i);
            int share = puts / connections.size() + (i < puts % connections.size() ? 1 : 0);
            String prefix = "bench/" + i + "/";
            running.add(threads.submit(() -> puts(connection, prefix, share)));
        }
        Histogram all = new Histogram(MAX_NANOS, 3);
        for (Future<Histogram> one : running) {
            try {
                all.add(one.get());
            } catch (ExecutionException e) {
                if (e.getCause() instanceof ClientException failed) {
                    throw failed;
                }
                throw new IllegalStateException("a client of the benchmark failed", e.getCause());
            }
        }
        return all;
    }

    private Histogram puts(ClusterClient connection, String prefix, int puts) {
        Histogram latencies = new Histogram(MAX_NANOS, 3);
        ByteString value = ByteString.copyFrom(new byte[valueSize]);
        for (int i = 0; i < puts; i++) {
            PutRequest request = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix + i))
                    .setValue(value)
                    .build();
            long start = System.nanoTime();
            connection.put(request);
            latencies.recordValue(Math.min(MAX_NANOS, System.nanoTime() - start));
        }
        return latencies;
    }

    private void print(Histogram latencies, double seconds) {
        out().printf(
                        Locale.ROOT,
                        "%d puts of %d bytes by %d client%s in %.2f s: %.0f puts/s%n",
                        latencies.getTotalCount(),
                        valueSize,
                        clients,
                        clients == 1 ? "" : "s",
                        seconds,
                        latencies.getTotalCount() / seconds);
        out().printf(
                        Locale.ROOT,
                        "latency: p50 %s, p90 %s, p99 %s, p99.9 %s, max %s%n",
                        millis(latencies.getValueAtPercentile(50)),
                        millis(latencies.getValueAtPercentile(90)),
                        millis(latencies.getValueAtPercentile(99)),
                        millis(latencies.getValueAtPercentile(99.9)),
                        millis(latencies.getMaxValue()));
    }

    static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.3f ms", nanos / 1e6);
    }
}
