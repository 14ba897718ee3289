package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class FormatUpgradeTest {
    @Test
    void theFormatChangesOnlyIfAllMembersCanReadIt() {
        Member current = learner(MemberAddress.PERIODS);
        assertThat(FormatUpgrade.allReadPeriods(List.of(current, learner(MemberAddress.PERIODS + 1))))
                .isTrue();
        assertThat(FormatUpgrade.allReadPeriods(List.of(current, learner(MemberAddress.USERS))))
                .isFalse();
        assertThat(FormatUpgrade.allReadPeriods(List.of(current, learner(0)))).isFalse();
        assertThat(FormatUpgrade.allReadPeriods(List.of())).isFalse();
    }

    private static Member learner(int level) {
        return new Member(NodeId.of(1 + level), "", List.of(), List.of(), true, level);
    }
}
