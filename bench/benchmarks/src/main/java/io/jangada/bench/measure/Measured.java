package io.jangada.bench.measure;

import io.jangada.bench.run.Figures;
import java.time.Duration;

/**
 * A result and its cost.
 *
 * @param cpu the CPU time of all nodes, which includes the load of a library
 */
public record Measured(Load.Result result, Duration cpu) {
    /** Adds the throughput, and the CPU time of one request. */
    public void addRate(String row, Figures figures) {
        figures.higher(row, "per second", result.perSecond());
        figures.lower(row, "CPU µs", cpu.toNanos() / 1e3 / result.operations());
    }

    /** Adds the figures of {@link #addRate}, and the latency. */
    public void addRateAndLatency(String row, Figures figures) {
        addRate(row, figures);
        figures.lower(row, "p50 µs", result.median());
        figures.lower(row, "p99 µs", result.p99());
    }
}
