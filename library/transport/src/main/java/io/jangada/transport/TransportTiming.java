package io.jangada.transport;

import java.time.Duration;

/**
 * The timeouts and pauses of a transport, in nanoseconds; each at least 1 ms.
 *
 * @param handshakeTimeoutNanos the time limit for connecting, and for each side's part of the handshake
 * @param backoffMinNanos the pause after the first failed attempt to connect. It doubles with each further failure and
 *     is shortened at random by up to half.
 * @param backoffMaxNanos the longest pause between two attempts
 * @param deadPeerTimeoutNanos the time for which a peer may accept or acknowledge no bytes before its connection is
 *     closed
 * @param bulkIdleNanos the time after which an unused connection for snapshots is closed
 * @param farewellNanos the time for which a node that is not a member stays connected after its last message, so that
 *     the last messages reach it
 */
public record TransportTiming(
        long handshakeTimeoutNanos,
        long backoffMinNanos,
        long backoffMaxNanos,
        long deadPeerTimeoutNanos,
        long bulkIdleNanos,
        long farewellNanos) {

    /**
     * The defaults: 3 s for the handshake, pauses from 20 ms to 300 ms, 5 s for a dead peer, 30 s for an idle snapshot
     * connection, and 10 s for a node that is not a member.
     */
    public static final TransportTiming DEFAULT = ofMillis(3_000, 20, 300, 5_000);

    public TransportTiming {
        atLeastMillisecond("handshakeTimeoutNanos", handshakeTimeoutNanos);
        atLeastMillisecond("backoffMinNanos", backoffMinNanos);
        atLeastMillisecond("deadPeerTimeoutNanos", deadPeerTimeoutNanos);
        atLeastMillisecond("bulkIdleNanos", bulkIdleNanos);
        atLeastMillisecond("farewellNanos", farewellNanos);
        if (backoffMaxNanos < backoffMinNanos) {
            throw new IllegalArgumentException("backoffMaxNanos of " + Duration.ofNanos(backoffMaxNanos)
                    + " is shorter than backoffMinNanos of " + Duration.ofNanos(backoffMinNanos));
        }
    }

    /**
     * Returns a timing with these values in milliseconds, and the default values for idle connections and nodes that
     * are not members.
     */
    public static TransportTiming ofMillis(
            long handshakeTimeout, long backoffMin, long backoffMax, long deadPeerTimeout) {
        return new TransportTiming(
                handshakeTimeout * 1_000_000,
                backoffMin * 1_000_000,
                backoffMax * 1_000_000,
                deadPeerTimeout * 1_000_000,
                30_000L * 1_000_000,
                10_000L * 1_000_000);
    }

    public TransportTiming withBulkIdleMillis(long bulkIdle) {
        return new TransportTiming(
                handshakeTimeoutNanos,
                backoffMinNanos,
                backoffMaxNanos,
                deadPeerTimeoutNanos,
                bulkIdle * 1_000_000,
                farewellNanos);
    }

    public TransportTiming withFarewellMillis(long farewell) {
        return new TransportTiming(
                handshakeTimeoutNanos,
                backoffMinNanos,
                backoffMaxNanos,
                deadPeerTimeoutNanos,
                bulkIdleNanos,
                farewell * 1_000_000);
    }

    int handshakeTimeoutMillis() {
        return (int) Math.min(Integer.MAX_VALUE, handshakeTimeoutNanos / 1_000_000);
    }

    int deadPeerTimeoutMillis() {
        return (int) Math.min(Integer.MAX_VALUE, deadPeerTimeoutNanos / 1_000_000);
    }

    private static void atLeastMillisecond(String name, long value) {
        if (value < 1_000_000) {
            throw new IllegalArgumentException(
                    name + " of " + Duration.ofNanos(value) + " is too short; use at least 1 ms");
        }
    }
}
