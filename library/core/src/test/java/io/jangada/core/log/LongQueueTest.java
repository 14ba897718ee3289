package io.jangada.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LongQueueTest {
    @Test
    void keepsTheOrderWhileItWrapsAndGrows() {
        Random random = new Random(1);
        LongQueue queue = new LongQueue();
        List<Long> expected = new ArrayList<>();

        for (long value = 0; value < 2_000; value++) {
            if (!expected.isEmpty() && random.nextInt(100) < 45) {
                assertThat(queue.remove()).isEqualTo(expected.remove(0));
            } else {
                queue.add(value);
                expected.add(value);
                assertThat(queue.get(expected.size() / 2)).isEqualTo(expected.get(expected.size() / 2));
            }
            assertThat(queue.size()).isEqualTo(expected.size());
        }
    }

    @Test
    void anEmptyQueueHasNoOldestNumber() {
        LongQueue queue = new LongQueue();
        queue.add(7);
        queue.remove();

        assertThatIllegalStateException().isThrownBy(queue::remove);
    }
}
