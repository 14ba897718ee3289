package io.jangada.bench.measure;

import org.jspecify.annotations.Nullable;

/** The columns that describe a {@link Measured} load. */
public enum Figure {
    RATE("per second"),
    P50("p50 µs"),
    P99("p99 µs"),
    P999("p99.9 µs"),
    MAX("max µs"),
    SPREAD("p99/p50"),
    CPU("CPU s per 100,000"),
    CLIENT_CPU("client CPU s per 100,000"),
    ALLOCATED("allocated B"),
    COMPILER("JIT ms");

    public final String title;

    Figure(String title) {
        this.title = title;
    }

    /** Returns null if the figure was not measured. */
    public @Nullable Double of(Measured measured) {
        Load.Result result = measured.result();
        RuntimeWork work = measured.runtime();
        return switch (this) {
            case RATE -> result.perSecond();
            case P50 -> result.median();
            case P99 -> result.p99();
            case P999 -> result.p999();
            case MAX -> result.longest();
            case SPREAD -> result.median() == 0 ? null : result.p99() / result.median();
            case CPU -> measured.cpuSecondsPer100000();
            case CLIENT_CPU -> Measured.secondsPer100000(measured.clientCpu(), result.operations());
            case ALLOCATED -> work == null ? null : (double) work.allocatedBytes() / Math.max(1, result.operations());
            case COMPILER ->
                work == null || work.compilerMillis() == null
                        ? null
                        : work.compilerMillis().doubleValue();
        };
    }
}
