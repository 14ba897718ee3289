package io.jangada.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.bench.report.Table;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MediansTest {
    @Test
    void medianOfAnOddNumberIsTheMiddleValue() {
        assertThat(Medians.of(List.of(900, 1, 20), value -> value)).isEqualTo(20);
    }

    @Test
    void medianOfAnEvenNumberIsTheMeanOfTheMiddleValues() {
        assertThat(Medians.of(List.of(4, 900, 1, 2), value -> value)).isEqualTo(3);
    }

    @Test
    void mergedTablesKeepAnEventOfASingleRound() {
        Table merged = Medians.ofTables(List.of(table(9, 0), table(1, 1), table(2, 0)));

        assertThat(merged.rows().get(0)).containsExactly("before", 2.0, 1);
    }

    private static Table table(double rate, int newTerms) {
        return new Table("", "", List.of("phase", "rate", "new terms"), List.of(List.of("before", rate, newTerms)));
    }

    @Test
    void noValuesHaveNoMedian() {
        assertThatThrownBy(() -> Medians.of(List.<Integer>of(), value -> value))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
