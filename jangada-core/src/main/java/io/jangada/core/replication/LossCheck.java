package io.jangada.core.replication;

import io.jangada.core.config.Timing;

/**
 * Detects that a follower lacks entries which a leader has sent it.
 *
 * <p>A check starts with a heartbeat and covers all entries that were sent before. The response to that heartbeat, or
 * to a later one, shows whether they have arrived.
 */
final class LossCheck {
    /** The first round whose response ends the check; 0 if no check is open. */
    private long round;

    private long sentIndex;
    private long matchIndex;
    /** The number of consecutive checks in which the follower lacked entries that it had acknowledged. */
    private int forgetfulChecks;

    /** Starts a check unless one is open. It stays open until a response arrives, however long that takes. */
    void begin(long atRound, long lastSent, long match) {
        if (round == 0) {
            round = atRound;
            sentIndex = lastSent;
            matchIndex = match;
        }
    }

    void cancel() {
        round = 0;
    }

    /** Ends the check if a response to this round decides it. Returns whether it does. */
    boolean end(long answeredRound) {
        boolean decided = round != 0 && answeredRound >= round;
        if (decided) {
            round = 0;
        }
        return decided;
    }

    /** Returns the last entry that was sent before the check started. */
    long sentIndex() {
        return sentIndex;
    }

    /**
     * Returns whether the follower has lost acknowledged entries and will not recover them.
     *
     * <p>A damaged log reports its loss, and requests the entries within two election timeouts. An older copy of a data
     * folder does neither, because it does not know what it lacks.
     */
    boolean hasForgotten(long followerLastIndex, Timing timing) {
        boolean lacksAcknowledged = followerLastIndex < matchIndex;
        forgetfulChecks = lacksAcknowledged ? forgetfulChecks + 1 : 0;
        if (forgetfulChecks * timing.heartbeatIntervalNanos() < 2 * timing.electionTimeoutMaxNanos()) {
            return false;
        }
        forgetfulChecks = 0;
        return true;
    }
}
