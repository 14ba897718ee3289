package io.jangada.node.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.step.Event;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.observe.Slowness;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The leader has committed entry 7, and its state machine blocks after entry 4. The timeout is 100 ns. */
class BlockedLeaderRulesTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId OTHER = NodeId.of(2);

    private static final long MILLI = 1_000_000;

    private final RecentDelays syncs = new RecentDelays();
    private final Slowness slowness = new Slowness(new RecentDelays(), syncs);
    private final BlockedLeader blocked = new BlockedLeader(100, slowness);
    private long nowNanos;

    private static RaftStatus leading(long term) {
        MembershipAt members = new MembershipAt(0, Membership.ofVoters(SELF, OTHER));
        return new RaftStatus(SELF, RoleName.LEADER, term, SELF, 1, 7, 7, 7, 0, members, Damage.NONE);
    }

    private @Nullable Event report(long term, long appliedIndex) {
        return blocked.received(new HeartbeatResponse(OTHER, SELF, term, 1, 7, appliedIndex), leading(term), 0);
    }

    @Test
    void onlyAVoterThatHasAppliedTheEntriesGetsTheLeadership() {
        assertThat(blocked.check(leading(1), 4, false, 0)).isNull();
        assertThat(blocked.check(leading(1), 4, false, 999)).isNull();
        assertThat(report(1, 7)).isNull();
        assertThat(blocked.check(leading(1), 4, false, 1_000)).isNotNull();
        assertThat(report(1, 4)).isNull();
        assertThat(report(1, 6)).isNull();
        assertThat(report(1, 7)).isEqualTo(new Event.Transfer(0, OTHER, 100));
        assertThat(report(1, 7)).isNull();
    }

    @Test
    void aLeadershipThatReturnsLeavesAtOnceUnlessTheStateMachineAdvances() {
        blocked.check(leading(1), 4, false, 0);
        assertThat(blocked.check(leading(1), 4, false, 1_000)).isNotNull();
        assertThat(blocked.check(leading(3), 4, false, 1_100)).isNotNull();
        assertThat(blocked.check(leading(5), 5, false, 1_200)).isNull();
        assertThat(report(5, 7)).isNull();
    }

    /** Returns whether a transfer starts during these syncs, while the other voter reports this delay. */
    private boolean transfers(int count, long syncMillis, long otherNanos, boolean overloaded) {
        boolean any = false;
        for (int i = 0; i < count; i++) {
            nowNanos += syncMillis * MILLI;
            syncs.add(syncMillis * MILLI, nowNanos);
            blocked.check(leading(1), 7, overloaded, nowNanos);
            any |= blocked.received(new HeartbeatResponse(OTHER, SELF, 1, 1, 7, 7, otherNanos), leading(1), nowNanos)
                    != null;
        }
        return any;
    }

    @Test
    void aSlowDiskCausesATransferAfterSeconds() {
        assertThat(transfers(10, 200, MILLI, false)).isFalse();
        assertThat(transfers(10, 200, MILLI, false)).isTrue();
        assertThat(slowness.describe(nowNanos)).contains("200 ms", "disk");
        assertThat(slowness.rests(nowNanos)).isTrue();
    }

    @Test
    void theLeadershipStaysUnlessAnotherVoterIsKnownToBeMuchFaster() {
        assertThat(transfers(1, 20_000, MILLI, false)).as("one stall").isFalse();
        assertThat(transfers(1_000, 10, 0, false)).as("fast enough").isFalse();
        assertThat(transfers(50, 200, 100 * MILLI, false)).as("all are slow").isFalse();
        assertThat(transfers(50, 200, -1, false)).as("an older release").isFalse();
        assertThat(transfers(50, 200, MILLI, true)).as("overload").isFalse();
    }
}
