package io.jangada.cli;

import io.jangada.cli.bench.UpdatePlan;
import io.jangada.cli.bench.WatchMeasurement;
import io.jangada.cli.bench.WatchPlan;
import io.jangada.cli.bench.WatchResult;
import io.jangada.server.command.ExitCode;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jangada bench watch}: measures the rate and delay of events. */
@Command(
        name = "watch",
        description = {
            "Updates the key 'bench/watched' and prints when its watches receive the events.",
            "%nThe delay of an event begins when its update is due. Works with each server of the etcd v3 API.%n"
        })
final class BenchWatchCommand extends ClientCommand {
    @Option(
            names = "--watchers",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Number of watches of the updated key (default: ${DEFAULT-VALUE}).")
    private int watchers;

    @Option(
            names = "--idle",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of further watches, each of a key without changes (default: ${DEFAULT-VALUE}).")
    private int idle;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Updates per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "10",
            description = "Duration of the measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "Duration of the updates before the measurement (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "4",
            description = "Number of connections with watches (default: ${DEFAULT-VALUE}).")
    private int connections;

    @Option(
            names = "--watches-per-stream",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of watches in each gRPC call (default: ${DEFAULT-VALUE}).")
    private int watchesPerStream;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            defaultValue = "64",
            description = "Size of each value, at least 16 (default: ${DEFAULT-VALUE}).")
    private int valueSize;

    @Override
    public Integer call() throws InterruptedException {
        requireAtLeast("--watchers", watchers, 0);
        requireAtLeast("--idle", idle, 0);
        requireAtLeast("--rate", rate, 1);
        requireAtLeast("--seconds", seconds, 1);
        requireAtLeast("--warm-up", warmUp, 0);
        requireAtLeast("--connections", connections, 1);
        requireAtLeast("--watches-per-stream", watchesPerStream, 1);
        requireAtLeast("--value-size", valueSize, UpdatePlan.MIN_VALUE_BYTES);
        WatchPlan watches = new WatchPlan(watchers, idle, connections, watchesPerStream);
        UpdatePlan updates = new UpdatePlan(rate, valueSize, warmUp, seconds);
        try (WatchMeasurement measurement = new WatchMeasurement(endpoints().get(0), watches, updates)) {
            measurement.open();
            out().printf("created %d watches%n", watchers + idle);
            out().flush();
            return print(measurement.run());
        }
    }

    private int print(WatchResult result) {
        Histogram delays = result.delays();
        double duration = result.duration().toNanos() / 1e9;
        out().printf(
                        Locale.ROOT,
                        "%d events of %d updates in %.2f s: %.0f events/s%n",
                        delays.getTotalCount(),
                        rate * seconds,
                        duration,
                        delays.getTotalCount() / duration);
        out().printf(
                        Locale.ROOT,
                        "delay: p50 %s, p99 %s, max %s%n",
                        BenchPutCommand.millis(delays.getValueAtPercentile(50)),
                        BenchPutCommand.millis(delays.getValueAtPercentile(99)),
                        BenchPutCommand.millis(delays.getMaxValue()));
        out().printf(
                        Locale.ROOT,
                        "CPU time of this client: %.2f s%n",
                        result.clientCpu().toNanos() / 1e9);
        long missing = result.expected() - delays.getTotalCount();
        if (missing == 0 && result.misplaced() == 0) {
            return ExitCode.OK;
        }
        notice(missing + " events are missing, and " + result.misplaced() + " did not follow the previous update."
                + " Use a lower --rate or fewer --watchers, and check that no other program changes the key.");
        return ExitCode.FAILED;
    }
}
