package io.jangada.labs;

import io.jangada.core.message.HeartbeatRequest;
import java.util.concurrent.TimeUnit;

/**
 * Limits the heartbeats that a server sends to ten rounds a second, as the labs require.
 *
 * <p>The node makes twice as many, because it also repeats lost appends at each round. A round goes to all servers or
 * to none, so that all of them detect a failed leader at the same time. Thread-safe.
 */
final class HeartbeatLimiter {
    /** A little less than 100 ms, the duration of two rounds of the node. */
    private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(90);

    private long term;
    private long round;
    private boolean isSent;
    private long sentAtNanos = -LEAST_NANOS;

    /** Returns whether to send this heartbeat. */
    synchronized boolean permits(HeartbeatRequest heartbeat, long nowNanos) {
        if (heartbeat.term() != term || heartbeat.round() != round) {
            term = heartbeat.term();
            round = heartbeat.round();
            isSent = nowNanos - sentAtNanos >= LEAST_NANOS;
            sentAtNanos = isSent ? nowNanos : sentAtNanos;
        }
        return isSent;
    }
}
