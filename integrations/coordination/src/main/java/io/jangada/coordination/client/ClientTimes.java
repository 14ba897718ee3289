package io.jangada.coordination.client;

import io.jangada.session.SessionOptions;
import java.time.Duration;

/**
 * The times of an instance.
 *
 * <p>The group ends an owner after its time to live. One step of the group's time can shorten that to 90 %. The
 * instance uses only 80 %, so its clock may be up to 10 % slower than that of the leader.
 *
 * @param leaveTimeout the longest wait for the group in a close. Without an answer, the lease ends after its time to
 *     live
 * @param gracePeriod the longest wait for holders and scheduled runs in a close
 */
public record ClientTimes(Duration timeToLive, Duration requestTimeout, Duration leaveTimeout, Duration gracePeriod) {
    /** The pause before a failed request is sent again. */
    static final long RETRY_NANOS = 100_000_000;

    /** The requests of users in progress. Further ones wait, so that renewals always pass. */
    static final int WINDOW = 256;

    public static final int LISTENERS = 256;

    /** The last members that stop have no majority, so a close waits only briefly. */
    public ClientTimes(Duration timeToLive, Duration requestTimeout, Duration gracePeriod) {
        this(timeToLive, requestTimeout, Duration.ofSeconds(2), gracePeriod);
    }

    /** Returns the time for which the sending of a successful renewal keeps the claims valid. */
    long validNanos() {
        return timeToLive.toNanos() / 10 * 8;
    }

    long renewalNanos() {
        return timeToLive.toNanos() / 4;
    }

    /** A lost attempt must leave time for others before the claims end. */
    private long attemptMillis() {
        return Math.min(6_000, Math.max(1_000, timeToLive.toMillis() / 5));
    }

    /** Returns the time for which a member holds a query. It must end within an attempt. */
    int holdMillis() {
        return (int) (attemptMillis() * 3 / 4);
    }

    public SessionOptions sessionOptions() {
        return new SessionOptions(
                2 * WINDOW + 2 * LISTENERS,
                requestTimeout,
                Duration.ofMillis(attemptMillis()),
                Duration.ofMillis(10),
                Duration.ofNanos(RETRY_NANOS));
    }
}
