package io.jangada.server.web;

/** Detects a sender that exceeds a rate of messages. Thread-safe. */
final class MessageRate {
    /** A sender may send the messages of this time at once. */
    private static final long BURST_NANOS = 100_000_000;

    /** The time for which an excess counts. A paced sender cannot exceed the rate, although it still tries to. */
    private static final long EXCESS_NANOS = 1_000_000_000;

    private final long messageNanos;

    /** The time at which a sender with the allowed rate would have sent all counted messages. */
    private long sentNanos;

    private volatile long excessEndNanos;

    MessageRate(int perSecond, long nowNanos) {
        this.messageNanos = 1_000_000_000 / perSecond;
        this.sentNanos = nowNanos;
        this.excessEndNanos = nowNanos;
    }

    synchronized void count(int messages, long nowNanos) {
        long aheadNanos = Math.max(0, sentNanos - nowNanos) + messages * messageNanos;
        sentNanos = nowNanos + Math.min(aheadNanos, BURST_NANOS);
        if (aheadNanos > BURST_NANOS) {
            exceeded(nowNanos);
        }
    }

    /** Records an excess whose messages were not counted. */
    void exceeded(long nowNanos) {
        excessEndNanos = nowNanos + EXCESS_NANOS;
    }

    boolean isExceeded(long nowNanos) {
        return nowNanos - excessEndNanos < 0;
    }
}
