package io.jangada.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    void noValuesHaveNoMedian() {
        assertThatThrownBy(() -> Medians.of(List.<Integer>of(), value -> value))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
