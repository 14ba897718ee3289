package io.jangada.transport;

import io.jangada.api.MetricsListener;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.NodeId;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The counters of one peer, and the round-trip time of its heartbeats. Thread-safe. */
final class PeerTraffic {
    private static final long RECENT_NANOS = 1_000_000_000;

    final LongAdder sentBytes = new LongAdder();
    final LongAdder receivedBytes = new LongAdder();
    final LongAdder droppedMessages = new LongAdder();

    /** The heartbeat whose response is awaited. Only one is timed at once. */
    private volatile @Nullable Timed pending;

    private volatile @Nullable RoundTrip latest;

    private record Timed(long group, long term, long round, long sentNanos) {}

    private record RoundTrip(long nanos, long endNanos) {}

    void sending(long group, HeartbeatRequest heartbeat) {
        if (pending == null) {
            pending = new Timed(group, heartbeat.term(), heartbeat.round(), System.nanoTime());
        }
    }

    void received(long group, HeartbeatResponse response) {
        Timed timed = pending;
        if (timed == null || timed.group() != group) {
            return;
        }
        if (response.term() == timed.term() && response.round() == timed.round()) {
            long now = System.nanoTime();
            latest = new RoundTrip(now - timed.sentNanos(), now);
        }
        // A response to a later heartbeat shows that the timed one is lost.
        if (response.term() != timed.term() || response.round() >= timed.round()) {
            pending = null;
        }
    }

    /** Returns the latest round-trip time; −1 if none was measured in the last second. */
    long roundTripNanos(long nowNanos) {
        RoundTrip trip = latest;
        return trip == null || nowNanos - trip.endNanos() > RECENT_NANOS ? -1 : trip.nanos();
    }

    void report(NodeId peer, boolean connected, MetricsListener listener) {
        listener.peerMeasured(
                peer.value(),
                connected,
                sentBytes.sum(),
                receivedBytes.sum(),
                droppedMessages.sum(),
                roundTripNanos(System.nanoTime()));
    }
}
