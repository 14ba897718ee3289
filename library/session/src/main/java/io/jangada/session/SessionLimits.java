package io.jangada.session;

import java.time.Duration;

/**
 * The limits of the session table of a group.
 *
 * <p>They are part of the replicated state. All nodes must start with the same limits, in all releases of your program.
 * To change the limits of a running group, propose {@link SessionCommand#setLimits}.
 *
 * @param timeToLiveMillis the time after its last command at which a session expires, in milliseconds of log time; 1 to
 *     366 days. A {@link Session} sends keep-alives in time
 * @param maxSessions the number of sessions, at least 1. Further ones are rejected
 * @param maxResultsPerSession how far the sequence number of a command may be ahead of the acknowledged ones, at least
 *     1. This also limits the stored results of a session. Commands that are further ahead are rejected, and a
 *     {@link Session} retries them
 * @param maxResultBytes the bytes of the stored results of all sessions, with 32 more for each result; at least 1.
 *     Above the limit, commands are rejected until clients acknowledge results. The only exception is the oldest
 *     command of a session with results, because its client cannot acknowledge them before
 */
public record SessionLimits(long timeToLiveMillis, int maxSessions, int maxResultsPerSession, long maxResultBytes) {

    /** The largest value of {@link #timeToLiveMillis}, as a duration. */
    public static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(366);

    /** 10 minutes, 100,000 sessions, 1,024 results for each session, 64 MiB for all results. */
    public static final SessionLimits DEFAULT =
            new SessionLimits(Duration.ofMinutes(10).toMillis(), 100_000, 1024, 64L << 20);

    public SessionLimits {
        if (timeToLiveMillis < 1 || timeToLiveMillis > MAX_TIME_TO_LIVE.toMillis()) {
            throw new IllegalArgumentException("timeToLiveMillis is " + timeToLiveMillis + "; it must be 1 to "
                    + MAX_TIME_TO_LIVE.toMillis() + " (" + MAX_TIME_TO_LIVE.toDays() + " days)");
        }
        requirePositive("maxSessions", maxSessions);
        requirePositive("maxResultsPerSession", maxResultsPerSession);
        requirePositive("maxResultBytes", maxResultBytes);
    }

    private static void requirePositive(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be at least 1");
        }
    }

    /** Returns these limits with another time to live. */
    public SessionLimits withTimeToLive(Duration timeToLive) {
        return new SessionLimits(timeToLive.toMillis(), maxSessions, maxResultsPerSession, maxResultBytes);
    }

    /** Returns these limits with another number of sessions. */
    public SessionLimits withMaxSessions(int sessions) {
        return new SessionLimits(timeToLiveMillis, sessions, maxResultsPerSession, maxResultBytes);
    }

    /** Returns these limits with another number of results for each session. */
    public SessionLimits withMaxResultsPerSession(int results) {
        return new SessionLimits(timeToLiveMillis, maxSessions, results, maxResultBytes);
    }

    /** Returns these limits with another size of all results. */
    public SessionLimits withMaxResultBytes(long bytes) {
        return new SessionLimits(timeToLiveMillis, maxSessions, maxResultsPerSession, bytes);
    }
}
