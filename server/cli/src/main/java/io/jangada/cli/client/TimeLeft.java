package io.jangada.cli.client;

/**
 * The time for which the work under a lease may continue without a renewal. Both times can be negative.
 *
 * @param stopNanos the time until the work must be asked to stop
 * @param killNanos the time until the work must have ended
 */
record TimeLeft(long stopNanos, long killNanos) {
    static final TimeLeft NONE = new TimeLeft(0, 0);

    boolean isLost() {
        return stopNanos <= 0;
    }
}
