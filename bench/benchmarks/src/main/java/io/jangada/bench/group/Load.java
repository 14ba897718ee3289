package io.jangada.bench.group;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Commands to execute.
 *
 * @param clients the maximum number of commands in progress
 * @param bytes the size of a command
 * @param seconds the duration
 * @param perSecond the rate of an {@link OpenLoop}; 0 for a {@link ClosedLoop}
 */
record Load(int clients, int bytes, int seconds, long perSecond) {

    /** Returns a load without a limit for the rate. */
    static Load closed(int clients, int bytes, int seconds) {
        return new Load(clients, bytes, seconds, 0);
    }

    /** Returns a load of exactly this number of commands, which are all due in the first second. */
    static Load counted(long commands, int bytes) {
        return new Load(LibraryRun.OPEN_LOOP_CLIENTS, bytes, 1, commands);
    }

    /** Reads what {@link #toString} has written. */
    static Load of(String text) {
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
    Result run(Function<byte[], CompletableFuture<?>> target) throws InterruptedException {
        return perSecond == 0 ? ClosedLoop.run(target, this) : OpenLoop.run(target, this);
    }

    @Override
    public String toString() {
        return clients + " " + bytes + " " + seconds + " " + perSecond;
    }

    /** The measurements of a load. Times are in microseconds. */
    record Result(double perSecond, double median, double p99, double p999, double longest, long operations) {

        /** Reads what {@link #toString} has written. */
        static Result of(String text) {
            String[] parts = text.split(" ", -1);
            return new Result(
                    Double.parseDouble(parts[0]),
                    Double.parseDouble(parts[1]),
                    Double.parseDouble(parts[2]),
                    Double.parseDouble(parts[3]),
                    Double.parseDouble(parts[4]),
                    Long.parseLong(parts[5]));
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT, "%.1f %.1f %.1f %.1f %.1f %d", perSecond, median, p99, p999, longest, operations);
        }
    }
}
