package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Timing;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostHeartbeatsTest {
    @Test
    void onlyALargeTablePauses() {
        assertThat(HostHeartbeats.pauseNanos(999, Timing.DEFAULT)).isZero();
        assertThat(HostHeartbeats.pauseNanos(2_000, Timing.DEFAULT))
                .isEqualTo(2 * Timing.DEFAULT.heartbeatIntervalNanos());
    }

    @Test
    void theNextTableFollowsWithinHalfAnElectionTimeout() {
        for (Timing timing : List.of(Timing.DEFAULT, Timing.ofMillis(100, 500, 1_000), Timing.ofMillis(50, 100, 200))) {
            assertThat(HostHeartbeats.pauseNanos(10_000, timing) + timing.heartbeatIntervalNanos())
                    .isLessThanOrEqualTo(timing.electionTimeoutMinNanos() / 2);
        }
    }
}
