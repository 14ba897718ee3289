package io.jangada.bench.measure;

import io.jangada.cli.load.ClosedLoop;
import io.jangada.cli.load.Latencies;
import io.jangada.cli.load.OpenLoop;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/**
 * Commands to execute.
 *
 * @param clients the maximum number of commands in progress
 * @param bytes the size of a command
 * @param seconds the duration
 * @param perSecond the rate of an {@link OpenLoop}; 0 for a {@link ClosedLoop}
 */
public record Load(int clients, int bytes, int seconds, long perSecond) {
    public static final int SMALL = 256;
    public static final int LARGE = 4_096;

    /** Less than the limits of all libraries, the lowest of which is 4,096. */
    public static final int OPEN_LOOP_CLIENTS = 4_000;

    /** Returns a load without a limit for the rate. */
    public static Load closed(int clients, int bytes, int seconds) {
        return new Load(clients, bytes, seconds, 0);
    }

    /** Returns a load of exactly this number of commands, which are all due in the first second. */
    public static Load counted(long commands, int bytes) {
        return new Load(OPEN_LOOP_CLIENTS, bytes, 1, commands);
    }

    /** Reads what {@link #toString} has written. */
    public static Load of(String text) {
        String[] parts = text.split(" ", -1);
        return new Load(
                Integer.parseInt(parts[0]),
                Integer.parseInt(parts[1]),
                Integer.parseInt(parts[2]),
                Long.parseLong(parts[3]));
    }

    /**
     * Executes this load and waits for its end.
     *
     * @throws IllegalStateException if a command fails
     */
    public Result run(Function<byte[], CompletableFuture<?>> target) throws InterruptedException {
        if (perSecond == 0) {
            return Result.of(start(target).await());
        }
        byte[] command = randomBytes(bytes);
        return Result.of(OpenLoop.run((number, due) -> target.apply(command), perSecond, seconds, clients));
    }

    /** Starts this load as a closed loop. */
    public ClosedLoop start(Function<byte[], CompletableFuture<?>> target) {
        byte[] command = randomBytes(bytes);
        return ClosedLoop.timed((client, number) -> target.apply(command), clients, Duration.ofSeconds(seconds));
    }

    /** Returns this number of random bytes, which are the same on each call. */
    public static byte[] randomBytes(int count) {
        byte[] random = new byte[count];
        new Random(count).nextBytes(random);
        return random;
    }

    @Override
    public String toString() {
        return clients + " " + bytes + " " + seconds + " " + perSecond;
    }

    /** The measurements of a load. Times are in microseconds. */
    public record Result(double perSecond, double median, double p99, double p999, double longest, long operations) {

        public static Result of(Latencies.Summary summary) {
            Histogram nanos = summary.nanos();
            return new Result(
                    summary.perSecond(),
                    nanos.getValueAtPercentile(50) / 1e3,
                    nanos.getValueAtPercentile(99) / 1e3,
                    nanos.getValueAtPercentile(99.9) / 1e3,
                    nanos.getMaxValue() / 1e3,
                    nanos.getTotalCount());
        }

        /** Reads what {@link #toString} has written. */
        public static Result of(String text) {
            String[] parts = text.split(" ", -1);
            return new Result(
                    Double.parseDouble(parts[0]),
                    Double.parseDouble(parts[1]),
                    Double.parseDouble(parts[2]),
                    Double.parseDouble(parts[3]),
                    Double.parseDouble(parts[4]),
                    Long.parseLong(parts[5]));
        }

        /** Combines the results of two loads that ran at the same time. Each latency is the higher one. */
        public Result plus(Result other) {
            return new Result(
                    perSecond + other.perSecond,
                    Math.max(median, other.median),
                    Math.max(p99, other.p99),
                    Math.max(p999, other.p999),
                    Math.max(longest, other.longest),
                    operations + other.operations);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT, "%.1f %.1f %.1f %.1f %.1f %d", perSecond, median, p99, p999, longest, operations);
        }
    }
}
