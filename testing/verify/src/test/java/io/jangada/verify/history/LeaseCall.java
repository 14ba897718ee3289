package io.jangada.verify.history;

/**
 * A call of a client for one lease. Record calls without a response too: a revocation may have taken effect.
 *
 * @param answeredNanos the time of the response; {@link Long#MAX_VALUE} if there was none
 * @param ttlSeconds the time to live in the response; 0 if there is no such lease, or after a revocation
 * @param revision the revision in the header of the response
 */
record LeaseCall(Kind kind, long lease, long sentNanos, long answeredNanos, long ttlSeconds, long revision) {

    enum Kind {
        GRANT,
        RENEWAL,
        REVOCATION
    }

    /** Returns a call without a response. */
    static LeaseCall unanswered(Kind kind, long lease, long sentNanos) {
        return new LeaseCall(kind, lease, sentNanos, Long.MAX_VALUE, 0, 0);
    }

    boolean isAnswered() {
        return answeredNanos != Long.MAX_VALUE;
    }

    /** Returns whether the response says that the lease lives. */
    boolean isAlive() {
        return isAnswered() && ttlSeconds > 0;
    }

    /** Returns whether the response says that the lease has ended. */
    boolean isOver() {
        return isAnswered() && ttlSeconds == 0;
    }
}
