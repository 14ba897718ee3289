package io.jangada.node.compare;

import static org.assertj.core.api.Assertions.assertThat;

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
}
