package io.jangada.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.server.TestMember;
import io.jangada.server.measure.DurationHistogram;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the counters of delays. */
class NodeMeasurementsTest {
    private final TestMember member = new TestMember(0, NodeId.of(1), NodeId.of(2), NodeId.of(3));
    private final NodeMeasurements node = new NodeMeasurements(member.backend());

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void onlyWorkAboveTheLimitOfEtcdIsSlow() {
        DurationHistogram ranges = DurationHistogram.forCalls();
        for (long millis : new long[] {1, 100, 101, 60_000}) {
            node.entriesApplied(1, Duration.ofMillis(millis).toNanos());
            ranges.record(Duration.ofMillis(millis).toNanos());
        }
        assertThat(node.slowApplies.sum()).isEqualTo(2);
        assertThat(ranges.counts().countAbove(NodeMeasurements.SLOW_APPLY_NANOS))
                .isEqualTo(2);
    }

    @Test
    void aPauseOfALeaderDelaysOneHeartbeatForEachPeer() throws InterruptedException {
        node.peerMeasured(2, true, 0, 0, 0, -1);
        node.peerMeasured(3, true, 0, 0, 0, -1);
        node.loopWorked(1);
        node.roleChanged(RoleName.FOLLOWER, 10);
        turnAfterPause();
        assertThat(node.lateHeartbeats.sum()).isEqualTo(2);
        turnAfterPause();
        node.roleChanged(RoleName.LEADER, 11);
        turnAfterPause();
        assertThat(node.lateHeartbeats.sum()).isEqualTo(2);
    }

    private void turnAfterPause() throws InterruptedException {
        Thread.sleep(3 * member.backend().timing().heartbeatIntervalNanos() / 1_000_000);
        node.loopWorked(1);
    }
}
