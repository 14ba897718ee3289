package io.jangada.node.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ComparisonBudgetTest {
    @Test
    void manyGroupsAndLargeStatesAreSpreadOverTime() {
        ComparisonBudget budget = new ComparisonBudget();
        long second = Duration.ofSeconds(1).toNanos();
        assertThat(budget.reserve(true, 60 * second, 3, 0)).isZero();
        assertThat(budget.reserve(true, 0, 3, second))
                .isEqualTo(Duration.ofHours(5).toNanos());
        assertThat(LongStream.range(0, 10_000)
                        .map(group -> budget.reserve(false, 0, 3, 0))
                        .filter(start -> start < second)
                        .count())
                .isEqualTo(334);
    }

    @Test
    void aDigestDelaysOtherGroupsUntilItEndsOrIsOverdue() {
        ComparisonBudget budget = new ComparisonBudget();
        AppliedMark mark = new AppliedMark(1, 1, StateSnapshot.of(new byte[1]), null);
        budget.started(mark, 10);
        assertThat(budget.isBusy(null, 9)).isTrue();
        assertThat(budget.isBusy(mark, 9)).isFalse();
        assertThat(budget.isBusy(null, 10)).isFalse();
        mark.compute(() -> 0, () -> false);
        assertThat(budget.isBusy(null, 9)).isFalse();
    }
}
