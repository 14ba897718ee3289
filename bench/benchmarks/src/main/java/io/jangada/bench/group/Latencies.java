package io.jangada.bench.group;

import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The latencies of the commands of one load, and the first failure. Thread-safe. */
final class Latencies {
    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final long begin = System.nanoTime();

    /** A shared histogram would need four atomic operations for each command. */
    private final Map<Thread, Histogram> histograms = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** Returns a command with this size and random bytes, which are the same on each call. */
    static byte[] command(int bytes) {
        byte[] command = new byte[bytes];
        new Random(bytes).nextBytes(command);
        return command;
    }

    long beginNanos() {
        return begin;
    }

    /** Records the end of a command with this latency. Returns false if it has failed. */
    boolean ended(long nanos, @Nullable Throwable problem) {
        if (problem != null) {
            failure.compareAndSet(null, problem);
            return false;
        }
        histograms
                .computeIfAbsent(Thread.currentThread(), thread -> histogram())
                .recordValue(Math.min(nanos, LONGEST_NANOS));
        return true;
    }

    boolean failed() {
        return failure.get() != null;
    }

    /**
     * Returns the result, after all commands have ended.
     *
     * @throws IllegalStateException if a command has failed
     */
    Load.Result result() {
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("a command has failed: " + failed.getMessage(), failed);
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        Histogram times = histogram();
        histograms.values().forEach(times::add);
        return new Load.Result(
                times.getTotalCount() / seconds,
                micros(times, 50),
                micros(times, 99),
                micros(times, 99.9),
                micros(times, 100),
                times.getTotalCount());
    }

    private static Histogram histogram() {
        return new Histogram(LONGEST_NANOS, 3);
    }

    private static double micros(Histogram times, double percentile) {
        return times.getValueAtPercentile(percentile) / 1e3;
    }
}
