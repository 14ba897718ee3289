package io.jangada.bench.etcd;

import io.jangada.bench.measure.Medians;
import io.jangada.bench.run.Figures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * A long load of updates with a compaction at fixed times.
 *
 * @param seconds the duration
 * @param compactionSeconds the time between two compactions
 */
record SteadyState(int seconds, int compactionSeconds) {
    private static final int WINDOW_SECONDS = 10;
    private static final double MEBIBYTE = 1 << 20;

    /**
     * The state at one time.
     *
     * @param retainedBytes the size of the keys and values that no compaction has removed
     * @param storeBytes the size of the store that the leader reports
     * @param folderBytes the size of the largest data folder
     */
    record Sample(double seconds, long updates, long retainedBytes, long storeBytes, long folderBytes) {}

    /** Runs the load, and takes a sample each second. */
    void run(EtcdCluster cluster, KubernetesKeys keys, Figures figures) throws IOException, InterruptedException {
        EtcdClient client = cluster.client();
        client.findLeader();
        Compactions compactions = client.compactions();
        compactions.start(Compactions.NO_WATCH);
        compactions.await();
        WatchedUpdates updates =
                new WatchedUpdates(client, keys, KubernetesLoad.UPDATE.clients, Duration.ofDays(1), false);
        List<Sample> samples = new ArrayList<>();
        long begin = System.nanoTime();
        int started = 0;
        for (int second = 0; second <= seconds && !updates.hasFailed(); second++) {
            Thread.sleep(Math.max(0, second * 1_000L - (System.nanoTime() - begin) / 1_000_000));
            long versions = keys.count() + Math.max(0, updates.lastRevision() - compactions.revision());
            samples.add(new Sample(
                    (System.nanoTime() - begin) / 1e9,
                    updates.completed(),
                    versions * (KubernetesKeys.KEY_BYTES + keys.valueBytes()),
                    client.storeBytes(),
                    cluster.largestFolderBytes()));
            if (second < seconds
                    && second / compactionSeconds > started
                    && compactions.start(updates::watchedRevision)) {
                started++;
            }
        }
        updates.stop();
        updates.await();
        compactions.await();
        add(samples, figures);
    }

    /** Adds the rates of all periods of ten seconds, and the peak sizes of one member. */
    void add(List<Sample> samples, Figures figures) {
        List<Double> rates = windowRates(samples);
        String row = seconds + " s of updates";
        figures.higher(row, "median per second", Medians.of(rates, Double::doubleValue));
        figures.higher(row, "per second in the slowest 10 s", Collections.min(rates));
        double folder = peakMebibytes(samples, Sample::folderBytes);
        figures.lower(row, "store MiB", peakMebibytes(samples, Sample::storeBytes));
        figures.lower(row, "folder MiB", folder);
        figures.lower(row, "folder / retained keys and values", folder / peakMebibytes(samples, Sample::retainedBytes));
    }

    /** Returns the rate from each sample to the first one that is ten seconds later, or that of a shorter run. */
    private static List<Double> windowRates(List<Sample> samples) {
        List<Double> rates = new ArrayList<>();
        int end = 0;
        for (Sample from : samples) {
            // Samples are a little late, so ten of their intervals can be less than ten seconds.
            while (end < samples.size() && samples.get(end).seconds - from.seconds < WINDOW_SECONDS - 0.5) {
                end++;
            }
            if (end < samples.size()) {
                rates.add(rate(from, samples.get(end)));
            }
        }
        return rates.isEmpty() ? List.of(rate(samples.get(0), samples.get(samples.size() - 1))) : rates;
    }

    private static double rate(Sample from, Sample to) {
        return (to.updates - from.updates) / (to.seconds - from.seconds);
    }

    private static double peakMebibytes(List<Sample> samples, ToDoubleFunction<Sample> bytes) {
        return samples.stream().mapToDouble(bytes).max().orElseThrow() / MEBIBYTE;
    }
}
