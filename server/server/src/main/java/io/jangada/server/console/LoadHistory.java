package io.jangada.server.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.server.measure.DurationCounts;
import io.jangada.server.observe.ServerActivity.Totals;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The load of this member in the last hour, in memory. Thread-safe. */
final class LoadHistory {
    static final Duration INTERVAL = Duration.ofSeconds(5);
    static final int MAX_SAMPLES = 720;

    /** The values of each sample, in the order of {@link #json}. */
    private final Deque<double[]> samples = new ArrayDeque<>();

    private @Nullable Totals previous;
    private long previousNanos;

    /** Records the load since the previous call. {@code nanos} is the {@link System#nanoTime}. */
    synchronized void record(Totals totals, long storeBytes, long usedBytes, long nanos) {
        if (previous != null) {
            double seconds = (nanos - previousNanos) / 1e9;
            DurationCounts reads = totals.reads().since(previous.reads());
            DurationCounts writes = totals.writes().since(previous.writes());
            DurationCounts syncs = totals.syncs().since(previous.syncs());
            if (samples.size() == MAX_SAMPLES) {
                samples.removeFirst();
            }
            samples.addLast(new double[] {
                System.currentTimeMillis() / 1e3,
                reads.count() / seconds,
                writes.count() / seconds,
                (totals.failed() - previous.failed()) / seconds,
                millis(reads, 0.5),
                millis(reads, 0.99),
                millis(writes, 0.5),
                millis(writes, 0.99),
                millis(syncs, 0.5),
                millis(syncs, 0.99),
                (double) storeBytes,
                (double) usedBytes
            });
        }
        previous = totals;
        previousNanos = nanos;
    }

    private static double millis(DurationCounts durations, double quantile) {
        return durations.count() == 0 ? Double.NaN : durations.quantileNanos(quantile) / 1e6;
    }

    /** Returns one array for each series, the oldest value first. An interval without calls has no latency. */
    synchronized JsonObject json() {
        String[] names = {
            "time", "reads", "writes", "failed", "read50", "read99", "write50", "write99", "sync50", "sync99", "store",
            "used"
        };
        JsonObject all = new JsonObject();
        for (int i = 0; i < names.length; i++) {
            JsonArray series = new JsonArray(samples.size());
            for (double[] sample : samples) {
                series.add(Double.isNaN(sample[i]) ? null : Double.valueOf(Math.rint(sample[i] * 1e3) / 1e3));
            }
            all.add(names[i], series);
        }
        return all;
    }
}
