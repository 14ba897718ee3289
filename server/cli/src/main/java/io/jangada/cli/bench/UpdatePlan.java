package io.jangada.cli.bench;

/**
 * The updates of a watched key.
 *
 * @param rate the number of updates per second
 * @param valueBytes the size of each value, at least {@link #MIN_VALUE_BYTES}
 * @param warmUpSeconds the time before the measurement
 * @param seconds the time of the measurement
 */
public record UpdatePlan(int rate, int valueBytes, int warmUpSeconds, int seconds) {
    /** Each value begins with the number of the update and the time at which it is due. */
    public static final int MIN_VALUE_BYTES = 16;

    /** Returns the number of the first measured update. */
    long firstMeasured() {
        return (long) rate * warmUpSeconds;
    }
}
