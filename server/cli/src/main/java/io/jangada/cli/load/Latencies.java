package io.jangada.cli.load;

import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The latencies of the requests of one load, and its first failure. Thread-safe. */
public final class Latencies {
    private static final int SIGNIFICANT_DIGITS = 3;

    private final long begin = System.nanoTime();

    /** A shared histogram would need four atomic operations for each request. */
    private final Map<Thread, Histogram> histograms = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /**
     * The result of a load.
     *
     * @param nanos the latency of each request
     * @param seconds the duration of the load
     */
    public record Summary(Histogram nanos, double seconds) {
        public double perSecond() {
            return nanos.getTotalCount() / seconds;
        }
    }

    /** Returns the {@link System#nanoTime} at which this object was created. */
    public long beginNanos() {
        return begin;
    }

    /** Records the end of a request with this latency. Returns false if it has failed. */
    public boolean ended(long nanos, @Nullable Throwable problem) {
        if (problem != null) {
            failure.compareAndSet(null, problem instanceof CompletionException ? problem.getCause() : problem);
            return false;
        }
        histograms
                .computeIfAbsent(Thread.currentThread(), thread -> new Histogram(SIGNIFICANT_DIGITS))
                .recordValue(nanos);
        return true;
    }

    boolean failed() {
        return failure.get() != null;
    }

    /**
     * Returns the result. Call this after all requests have ended.
     *
     * @throws IllegalStateException if a request has failed; the cause is its failure
     */
    public Summary summary() {
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("a request has failed: " + failed.getMessage(), failed);
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        Histogram all = new Histogram(SIGNIFICANT_DIGITS);
        histograms.values().forEach(all::add);
        return new Summary(all, seconds);
    }
}
