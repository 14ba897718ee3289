package io.jangada.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final long LIMIT = RemoteLimits.DEFAULT.maxPendingBytes();
    private static final long REQUEST = MemoryBudget.costOf(256);

    private final MemoryBudget budget = new MemoryBudget(LIMIT, true);

    /** Returns how many requests of a group are admitted. */
    private static int fill(MemoryBudget.Share share, long group) {
        int admitted = 0;
        while (share.admit(new GroupId(group), REQUEST)) {
            admitted++;
        }
        return admitted;
    }

    @Test
    void aHundredGroupsThatNeverAnswerLeaveMemoryOfTheConnection() {
        MemoryBudget.Share share = budget.newShare();
        assertThat(fill(share, 0)).isGreaterThan(1_024);
        for (int group = 1; group <= 100; group++) {
            assertThat(fill(share, group)).isGreaterThan(1);
        }
    }

    @Test
    void aGroupThatNeverAnswersAnyClientLeavesMemoryOfTheServer() {
        for (int client = 0; client < 100; client++) {
            fill(budget.newShare(), 1);
        }
        assertThat(fill(budget.newShare(), 2)).isGreaterThan(1_024);
    }

    @Test
    void allGroupsTogetherStayWithinTheLimitAndReleaseEverything() {
        MemoryBudget.Share share = budget.newShare();
        int[] admitted = new int[10_000];
        long bytes = 0;
        for (int group = 0; group < admitted.length; group++) {
            admitted[group] = fill(share, group);
            bytes += admitted[group] * REQUEST;
        }
        assertThat(bytes).isLessThanOrEqualTo(LIMIT / 4);
        for (int group = 0; group < admitted.length; group++) {
            for (int i = 0; i < admitted[group]; i++) {
                assertThat(share.exchange(new GroupId(group), REQUEST, 100)).isTrue();
                share.release(100);
            }
        }
        assertThat(fill(share, 0)).isEqualTo(admitted[0]);
    }
}
