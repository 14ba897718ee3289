package io.jangada.testkit.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.harness.CoreGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class StateCodecTest {
    private static final long START = CoreGroup.EXPLORED_START_NANOS;
    private static final long STEP = CoreGroup.EXPLORED_STEP_NANOS;

    private final StateCodec codec = new StateCodec();

    private static class Base {
        boolean flag;
    }

    private static final class Sample extends Base {
        long number;
        final long[] ring = new long[100];
        final List<Long> list = new ArrayList<>();
        List<Long> alias = list;
        final Map<Integer, String> leastUsedFirst = new LinkedHashMap<>(4, 0.75f, true);
        final LongSupplier own = () -> number;
    }

    private int numberAfter(Consumer<Sample> change) {
        Sample sample = new Sample();
        change.accept(sample);
        return codec.numberOf(sample);
    }

    @Test
    void eachFieldIsPartOfTheState() {
        List<Consumer<Sample>> changes = List.of(
                sample -> {},
                sample -> sample.flag = true,
                sample -> sample.number = 1,
                sample -> sample.number = -1,
                sample -> sample.number = Long.MAX_VALUE,
                sample -> sample.number = Long.MIN_VALUE,
                sample -> sample.number = START,
                sample -> sample.number = START - STEP,
                sample -> sample.ring[99] = 1,
                sample -> sample.list.add(0L),
                sample -> sample.alias = new ArrayList<>(),
                sample -> sample.leastUsedFirst.put(1, "a"),
                sample -> sample.leastUsedFirst.put(1, "b"));
        List<Integer> numbers = changes.stream().map(this::numberAfter).toList();

        assertThat(numbers).doesNotHaveDuplicates();
        assertThat(changes.stream().map(this::numberAfter)).containsExactlyElementsOf(numbers);
        assertThat(numbers.stream().map(number -> codec.numberOf(codec.copy(number, Sample.class))))
                .containsExactlyElementsOf(numbers);
    }

    @Test
    void aCopyBehavesLikeItsOriginalAndSharesNothingWithIt() {
        Sample original = new Sample();
        original.leastUsedFirst.put(1, "a");
        Sample copy = codec.copy(codec.numberOf(original), Sample.class);

        copy.number = 7;
        copy.list.add(1L);
        copy.leastUsedFirst.put(2, "b");
        copy.leastUsedFirst.put(1, "c");

        assertThat(copy.own.getAsLong()).isEqualTo(7);
        assertThat(copy.alias).containsExactly(1L);
        assertThat(copy.leastUsedFirst.keySet()).containsExactly(2, 1);
        assertThat(original.list).isEmpty();
    }

    @Test
    void timesThatPassInTheSameStepOfTheClockAreEqual() {
        int early = numberAfter(sample -> sample.number = START + 1);

        assertThat(numberAfter(sample -> sample.number = START + STEP)).isEqualTo(early);
        assertThat(numberAfter(sample -> sample.number = START + STEP + 1)).isNotEqualTo(early);
        assertThat(codec.copy(early, Sample.class).number).isEqualTo(START + STEP);
    }

    @Test
    void anUnknownClassIsRejected() {
        assertThatThrownBy(() -> codec.numberOf(List.of(new PriorityQueue<Long>())))
                .hasMessageContaining("java.util.PriorityQueue");
    }
}
