package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
        List<Client> all = new ArrayList<>();
        try {
            for (int i = 0; i < clients; i++) {
                all.add(new Client(clusterClient(), Executors.newSingleThreadExecutor(), "bench/" + i + "/"));
            }
            ByteString value = ByteString.copyFrom(new byte[valueSize]);
            ClosedLoop.Target puts = (client, number) -> all.get(client).put(number, value);
            ClosedLoop.counted(puts, clients, warmUp).await();
            print(ClosedLoop.counted(puts, clients, count).await());
        } catch (IllegalStateException e) {
            throw e.getCause() instanceof ClientException failed ? failed : e;
        } finally {
            all.forEach(client -> client.thread().shutdownNow());
        }
        return ExitCode.OK;
    }

    /** A connection, and the thread that waits for its answers. */
    private record Client(ClusterClient connection, ExecutorService thread, String prefix) {
        CompletableFuture<?> put(long number, ByteString value) {
            PutRequest request = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix + number))
                    .setValue(value)
                    .build();
            return CompletableFuture.runAsync(() -> connection.put(request), thread);
        }
    }

    private void print(Latencies.Summary result) {
        Histogram latencies = result.nanos();
        out().printf(
                        Locale.ROOT,
                        "%d puts of %d bytes by %d client%s in %.2f s: %.0f puts/s%n",
                        latencies.getTotalCount(),
                        valueSize,
                        clients,
                        clients == 1 ? "" : "s",
                        result.seconds(),
                        result.perSecond());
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
