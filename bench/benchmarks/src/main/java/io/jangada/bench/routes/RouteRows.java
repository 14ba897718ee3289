package io.jangada.bench.routes;

import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.cli.load.ClosedLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects measurements that share one warm-up, and runs them. Not thread-safe. */
final class RouteRows {
    private final Settings settings;
    private final Figures figures;
    private final List<Measurement> pending = new ArrayList<>();

    RouteRows(Settings settings, Figures figures) {
        this.settings = settings;
        this.figures = figures;
    }

    void add(Measurement measurement) {
        pending.add(measurement);
    }

    /** Adds the throughput of clients that each wait for their previous operation. */
    void rate(String row, int clients, ClosedLoop.Target operation) {
        add((time, out) -> out.higher(
                row,
                "per second",
                ClosedLoop.timed(operation, clients, time).await().perSecond()));
    }

    /** Adds the median times of the steps of a round. The round runs at least once, and repeats until the time ends. */
    void times(Round round) {
        add((time, out) -> {
            Laps laps = new Laps();
            long end = System.nanoTime() + time.toNanos();
            do {
                round.run(laps);
            } while (System.nanoTime() - end < 0);
            laps.millis.forEach((row, all) -> {
                Collections.sort(all);
                out.lower(row, "ms", (all.get((all.size() - 1) / 2) + all.get(all.size() / 2)) / 2);
            });
        });
    }

    /** Divides the warm-up among the measurements that were added since the last call, and then runs each. */
    void measure() throws IOException, InterruptedException {
        if (settings.warmUp().isPositive()) {
            for (Measurement measurement : pending) {
                measurement.run(settings.warmUp().dividedBy(pending.size()), (_, _, _, _) -> {});
            }
        }
        for (Measurement measurement : pending) {
            measurement.run(settings.time(), figures);
        }
        pending.clear();
    }

    @FunctionalInterface
    interface Measurement {
        void run(Duration time, Figures out) throws IOException, InterruptedException;
    }

    @FunctionalInterface
    interface Round {
        void run(Laps laps) throws IOException, InterruptedException;
    }

    /** A stopwatch that keeps the times of each row. */
    static final class Laps {
        private final Map<String, List<Double>> millis = new LinkedHashMap<>();
        private long begin;

        void start() {
            begin = System.nanoTime();
        }

        /** Records the time since the last call of {@link #start}. */
        void stop(String row) {
            double elapsed = (System.nanoTime() - begin) / 1e6;
            millis.computeIfAbsent(row, _ -> new ArrayList<>()).add(elapsed);
        }
    }
}
