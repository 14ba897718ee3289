package io.jangada.testkit.lab;

import io.jangada.core.message.HeartbeatRequest;
import java.util.concurrent.TimeUnit;

/**
 * Limits the heartbeats that a server sends to ten rounds a second, as the labs require.
 *
 * <p>The node makes twice as many, because its shortest election timeout is two heartbeat intervals. A round goes to
 * all servers or to none, so that all of them detect a failed leader at the same time. A server that still follows the
 * old leader would reject a candidate. Thread-safe.
 */
final class HeartbeatLimiter {
    /** A little less than 100 ms, the duration of two rounds of the node. */
    static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(90);

    private long term;
    private long round;
    private boolean isSent;
    private long sentAtNanos = -LEAST_NANOS;

    /**
     * Returns whether to send this heartbeat.
     *
     * @param isDue whether an answering server has not been called for {@link #LEAST_NANOS}
     */
    synchronized boolean permits(HeartbeatRequest heartbeat, boolean isDue, long nowNanos) {
        if (heartbeat.term() != term || heartbeat.round() != round) {
            term = heartbeat.term();
            round = heartbeat.round();
            isSent = isDue && nowNanos - sentAtNanos >= LEAST_NANOS;
            sentAtNanos = isSent ? nowNanos : sentAtNanos;
        }
        return isSent;
    }
}
