package io.jangada.node.host;

import java.util.OptionalLong;

/** Counts the heartbeats of another host, and detects that they wait after a large message. Thread-safe. */
final class HeartbeatArrivals {
    private long count;
    private long latestNanos;
    private OptionalLong backlogAtNanos = OptionalLong.empty();

    synchronized void heartbeatArrived(long nowNanos) {
        count++;
        latestNanos = nowNanos;
    }

    synchronized void bytesArrived(long intervalNanos, long nowNanos) {
        if (count == 0 || nowNanos - latestNanos > 2 * intervalNanos) {
            backlogAtNanos = OptionalLong.of(nowNanos);
        }
    }

    synchronized long count() {
        return count;
    }

    /** Returns the latest time at which other bytes arrived while a heartbeat was overdue. */
    synchronized OptionalLong backlogAtNanos() {
        return backlogAtNanos;
    }
}
