package io.jangada.labs;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which rounds of heartbeats a server sends. Times are in milliseconds. */
class HeartbeatLimiterTest {
    private final HeartbeatLimiter limiter = new HeartbeatLimiter();

    private boolean permits(long term, long round, long millis) {
        HeartbeatRequest heartbeat = new HeartbeatRequest(NodeId.of(1), NodeId.of(2), term, round, 0);
        return limiter.permits(heartbeat, millis * 1_000_000);
    }

    @Test
    void everyOtherRoundIsSentToAllServers() {
        List<Long> went = new ArrayList<>();
        for (long round = 1; round <= 8; round++) {
            boolean first = permits(1, round, 50 * round);
            assertThat(permits(1, round, 50 * round)).isEqualTo(first);
            if (first) {
                went.add(round);
            }
        }
        assertThat(went).containsExactly(1L, 3L, 5L, 7L);
    }

    @Test
    void roundsOfDifferentTermsAreDifferent() {
        assertThat(permits(1, 1, 50)).isTrue();
        assertThat(permits(2, 1, 100)).isFalse();
        assertThat(permits(3, 1, 150)).isTrue();
    }
}
