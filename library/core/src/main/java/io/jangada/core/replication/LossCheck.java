package io.jangada.core.replication;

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

    /** Starts a check unless one is open. It stays open until a response arrives, however long that takes. */
    void begin(long atRound, long lastSent) {
        if (round == 0) {
            round = atRound;
            sentIndex = lastSent;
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
}
