package io.jangada.coordination.client;

import io.jangada.session.SessionClock;

/** One owner in the group, as its instance sees it. A lease that has ended never continues; a new one replaces it. */
final class OwnerLease {
    final long owner;
    private final SessionClock clock;
    private volatile long validUntilNanos;
    private volatile boolean ended;

    /** True when the instance may send claims, which is after the {@link NewGroupWait}. */
    volatile boolean admitted;

    OwnerLease(long owner, SessionClock clock, long validUntilNanos) {
        this.owner = owner;
        this.clock = clock;
        this.validUntilNanos = validUntilNanos;
    }

    /** Reads the clock, so the result is right even if a pause has delayed all timers. Thread-safe. */
    boolean isValid() {
        return !ended && restNanos() > 0;
    }

    long restNanos() {
        return validUntilNanos - clock.nanoTime();
    }

    void extendTo(long nanos) {
        if (isValid() && nanos - validUntilNanos > 0) {
            validUntilNanos = nanos;
        }
    }

    void end() {
        ended = true;
    }
}
