package io.jangada.session;

import java.time.Duration;

/**
 * The options of a {@link Session}. All times are greater than 0 and at most one day.
 *
 * @param maxInFlight the number of commands in progress, from 1 to 65,536. Others fail or wait. Choose a value well
 *     below {@link SessionLimits#maxResultsPerSession}: otherwise commands wait while the oldest one has no reply
 * @param deadline the time after which a command fails
 * @param attemptTimeout the time to wait for the reply to one attempt. Choose a little more than the request timeout of
 *     the node (5 seconds by default), so that the node can report the outcome
 * @param minBackoff the pause after the first failed attempt. It doubles with each further one
 * @param maxBackoff the longest pause, at least {@code minBackoff}
 * @param waiting whether commands above {@code maxInFlight} wait in their order, within their deadline and the memory
 *     that all sessions share
 */
public record SessionOptions(
        int maxInFlight,
        Duration deadline,
        Duration attemptTimeout,
        Duration minBackoff,
        Duration maxBackoff,
        boolean waiting) {
    private static final int MOST_IN_FLIGHT = 1 << 16;
    private static final Duration LONGEST = Duration.ofDays(1);

    /** 64 commands in progress, a deadline of 30 s, 6 s for each attempt, and pauses from 10 ms to 500 ms. */
    public static final SessionOptions DEFAULT = new SessionOptions(
            64, Duration.ofSeconds(30), Duration.ofSeconds(6), Duration.ofMillis(10), Duration.ofMillis(500));

    public SessionOptions {
        if (maxInFlight < 1 || maxInFlight > MOST_IN_FLIGHT) {
            throw new IllegalArgumentException("maxInFlight is " + maxInFlight + "; it must be 1 to " + MOST_IN_FLIGHT);
        }
        require("deadline", deadline);
        require("attemptTimeout", attemptTimeout);
        require("minBackoff", minBackoff);
        require("maxBackoff", maxBackoff);
        if (maxBackoff.compareTo(minBackoff) < 0) {
            throw new IllegalArgumentException(
                    "maxBackoff is " + maxBackoff + "; it must be at least minBackoff, " + minBackoff);
        }
    }

    /** Creates options that reject the commands above {@code maxInFlight}. */
    public SessionOptions(
            int maxInFlight, Duration deadline, Duration attemptTimeout, Duration minBackoff, Duration maxBackoff) {
        this(maxInFlight, deadline, attemptTimeout, minBackoff, maxBackoff, false);
    }

    static void require(String name, Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be above 0 and at most " + LONGEST);
        }
    }

    /** Returns these options with another number of commands in progress. */
    public SessionOptions withMaxInFlight(int commands) {
        return new SessionOptions(commands, deadline, attemptTimeout, minBackoff, maxBackoff, waiting);
    }

    /** Returns these options with another deadline. */
    public SessionOptions withDeadline(Duration time) {
        return new SessionOptions(maxInFlight, time, attemptTimeout, minBackoff, maxBackoff, waiting);
    }

    /** Returns these options with another timeout for each attempt. */
    public SessionOptions withAttemptTimeout(Duration time) {
        return new SessionOptions(maxInFlight, deadline, time, minBackoff, maxBackoff, waiting);
    }

    /** Returns these options with other pauses between attempts. */
    public SessionOptions withBackoff(Duration min, Duration max) {
        return new SessionOptions(maxInFlight, deadline, attemptTimeout, min, max, waiting);
    }

    /** Returns these options with or without {@link #waiting}. */
    public SessionOptions withWaiting(boolean value) {
        return new SessionOptions(maxInFlight, deadline, attemptTimeout, minBackoff, maxBackoff, value);
    }
}
