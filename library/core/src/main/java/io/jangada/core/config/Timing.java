package io.jangada.core.config;

/**
 * The heartbeat interval and the range of the election timeouts, in nanoseconds.
 *
 * <p>A follower stands for election if it hears from no leader for a random time from {@code electionTimeoutMinNanos}
 * (inclusive) to {@code electionTimeoutMaxNanos} (exclusive).
 *
 * <p>A leader rejects new work after {@code electionTimeoutMinNanos} without answers from a majority, and steps down
 * after {@code electionTimeoutMaxNanos}. It also steps down if its disk completes no write for twice
 * {@code electionTimeoutMaxNanos}.
 */
public record Timing(long heartbeatIntervalNanos, long electionTimeoutMinNanos, long electionTimeoutMaxNanos) {

    /** A heartbeat each 50 ms and elections after 500 to 1,000 ms, for nodes in one data centre. */
    public static final Timing DEFAULT = ofMillis(50, 500, 1_000);

    public Timing {
        if (heartbeatIntervalNanos < 100_000) {
            throw new IllegalArgumentException(
                    "heartbeat interval of " + millis(heartbeatIntervalNanos) + " is too short; use at least 0.1 ms");
        }
        if (electionTimeoutMinNanos < 2 * heartbeatIntervalNanos) {
            throw new IllegalArgumentException("election timeout of " + millis(electionTimeoutMinNanos)
                    + " is too short for a heartbeat interval of " + millis(heartbeatIntervalNanos)
                    + "; use at least twice the heartbeat interval, better ten times");
        }
        if (electionTimeoutMaxNanos < electionTimeoutMinNanos * 3 / 2) {
            throw new IllegalArgumentException("election timeouts from " + millis(electionTimeoutMinNanos)
                    + " to " + millis(electionTimeoutMaxNanos)
                    + " are too close together to avoid split votes; make the longest at least 1.5 times the shortest");
        }
    }

    /**
     * Returns a timing from milliseconds.
     *
     * @throws IllegalArgumentException if the values do not fit together; the message names them
     */
    public static Timing ofMillis(long heartbeatInterval, long electionTimeoutMin, long electionTimeoutMax) {
        return new Timing(
                heartbeatInterval * 1_000_000, electionTimeoutMin * 1_000_000, electionTimeoutMax * 1_000_000);
    }

    private static String millis(long nanos) {
        return nanos / 1_000_000.0 + " ms";
    }
}
