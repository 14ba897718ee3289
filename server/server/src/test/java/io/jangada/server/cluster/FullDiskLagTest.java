package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.DiskStatus;
import io.jangada.api.StorageSpace;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.server.TestMember;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a follower with a nearly full disk takes no calls. */
class FullDiskLagTest {
    private static final NodeId OTHER = NodeId.of(2);

    private final TestMember member = new TestMember(0, NodeId.of(1), OTHER);
    private final FullDiskLag lag =
            new FullDiskLag(member.node(), member.backend().requests(), Duration.ofMinutes(1));

    @BeforeEach
    void follow() {
        member.node().lead(OTHER, 2);
    }

    @AfterEach
    void close() {
        member.close();
    }

    private boolean isBehind(SpaceLevel level, boolean barrierFails) {
        member.node().standOn(new DiskStatus(new StorageSpace("/data", 1, 1, level), DiskStall.NONE));
        if (barrierFails) {
            member.node().failNext(new IllegalStateException("the entry is missing"));
        }
        lag.check(member.timer());
        return lag.isBehind();
    }

    @Test
    void itIsBehindFromAFailedBarrierUntilOneSucceeds() {
        assertThat(isBehind(SpaceLevel.EXHAUSTED, false)).isFalse();
        assertThat(isBehind(SpaceLevel.EXHAUSTED, true)).isTrue();
        assertThat(isBehind(SpaceLevel.AMPLE, true)).isTrue();
        assertThat(isBehind(SpaceLevel.AMPLE, false)).isFalse();
        assertThat(isBehind(SpaceLevel.SCARCE, true)).isFalse();
    }

    @Test
    void withoutALeaderItServesItsOwnData() {
        assertThat(isBehind(SpaceLevel.EXHAUSTED, true)).isTrue();
        member.node().lead(NodeId.NONE, 3);
        assertThat(isBehind(SpaceLevel.EXHAUSTED, true)).isFalse();
    }
}
