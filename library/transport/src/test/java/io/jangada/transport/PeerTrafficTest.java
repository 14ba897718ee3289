package io.jangada.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.NodeId;
import org.junit.jupiter.api.Test;

/** Tests which responses give a round-trip time. */
class PeerTrafficTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId PEER = NodeId.of(2);

    private final PeerTraffic traffic = new PeerTraffic();

    @Test
    void onlyTheResponseToTheTimedHeartbeatCounts() {
        traffic.sending(0, new HeartbeatRequest(SELF, PEER, 3, 5, 0));
        traffic.received(7, new HeartbeatResponse(PEER, SELF, 3, 5, 0));
        traffic.received(0, new HeartbeatResponse(PEER, SELF, 3, 4, 0));
        traffic.received(0, new HeartbeatResponse(PEER, SELF, 3, 6, 0));
        assertThat(traffic.roundTripNanos(System.nanoTime())).isEqualTo(-1);

        // The lost heartbeat does not prevent later measurements.
        long before = System.nanoTime();
        traffic.sending(0, new HeartbeatRequest(SELF, PEER, 3, 7, 0));
        traffic.received(0, new HeartbeatResponse(PEER, SELF, 3, 7, 0));
        assertThat(traffic.roundTripNanos(before)).isBetween(0L, System.nanoTime() - before);
        assertThat(traffic.roundTripNanos(System.nanoTime() + 2_000_000_000L)).isEqualTo(-1);
    }
}
