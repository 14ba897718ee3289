package io.jangada.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.step.Event;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The leader has committed entry 7, and its state machine blocks after entry 4. The timeout is 100 ns. */
class BlockedLeaderRulesTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId OTHER = NodeId.of(2);

    private final BlockedLeader blocked = new BlockedLeader(100);

    private static RaftStatus leading(long term) {
        MembershipAt members = new MembershipAt(0, Membership.ofVoters(SELF, OTHER));
        return new RaftStatus(SELF, RoleName.LEADER, term, SELF, 1, 7, 7, 7, 0, members, Damage.NONE);
    }

    private @Nullable Event report(long term, long appliedIndex) {
        return blocked.received(new HeartbeatResponse(OTHER, SELF, term, 1, 7, appliedIndex), leading(term));
    }

    @Test
    void onlyAVoterThatHasAppliedTheEntriesGetsTheLeadership() {
        assertThat(blocked.check(leading(1), 4, 0)).isNull();
        assertThat(blocked.check(leading(1), 4, 999)).isNull();
        assertThat(report(1, 7)).isNull();
        assertThat(blocked.check(leading(1), 4, 1_000)).isNotNull();
        assertThat(report(1, 4)).isNull();
        assertThat(report(1, 6)).isNull();
        assertThat(report(1, 7)).isEqualTo(new Event.Transfer(0, OTHER, 100));
        assertThat(report(1, 7)).isNull();
    }

    @Test
    void aLeadershipThatReturnsLeavesAtOnceUnlessTheStateMachineAdvances() {
        blocked.check(leading(1), 4, 0);
        assertThat(blocked.check(leading(1), 4, 1_000)).isNotNull();
        assertThat(blocked.check(leading(3), 4, 1_100)).isNotNull();
        assertThat(blocked.check(leading(5), 5, 1_200)).isNull();
        assertThat(report(5, 7)).isNull();
    }
}
