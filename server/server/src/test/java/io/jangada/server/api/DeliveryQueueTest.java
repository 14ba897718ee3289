package io.jangada.server.api;

import static io.jangada.server.api.DeliveryQueue.CROWD;
import static io.jangada.server.api.DeliveryQueue.MAX_WAIT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test starts with a crowd, whose watches have the numbers from 0. */
class DeliveryQueueTest {
    private static final int WATCHES = 1_000;
    private static final int OTHER = -1;

    private long nowNanos;
    private long revision = 2;
    private boolean writing;
    private final DeliveryQueue<Integer> queue = new DeliveryQueue<>(() -> nowNanos, () -> revision, () -> writing);

    @BeforeEach
    void addCrowd() {
        numbers(0, WATCHES).forEach(watch -> queue.add(watch, WATCHES));
    }

    @Test
    void nothingWaitsWithoutAWrite() {
        assertThat(serve()).isEqualTo(numbers(0, WATCHES));
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void duringWritesEachChangeServesAPartOfTheCrowd() {
        writing = true;
        assertThat(serve()).isEqualTo(numbers(0, CROWD));
        assertThat(serve()).isEmpty();
        revision++;
        assertThat(serve()).isEqualTo(numbers(CROWD, 2 * CROWD));
        writing = false;
        assertThat(serve()).isEqualTo(numbers(2 * CROWD, WATCHES));
    }

    @Test
    void anotherWatchPassesTheCrowdAndWaitsForNoWrite() {
        writing = true;
        queue.add(OTHER, CROWD);
        assertThat(serve()).startsWith(OTHER, 0);
        queue.add(OTHER, 1);
        assertThat(serve()).containsExactly(OTHER);
    }

    @Test
    void aStuckWriteDoesNotStarveTheCrowd() {
        writing = true;
        nowNanos += MAX_WAIT_NANOS;
        assertThat(serve()).isEqualTo(numbers(0, WATCHES));
    }

    @Test
    void aLateCrowdAndTheOtherWatchesTakeTurns() {
        nowNanos += MAX_WAIT_NANOS;
        numbers(-3, 0).forEach(watch -> queue.add(watch, 1));
        assertThat(serve()).hasSize(WATCHES + 3).startsWith(-3, 0, -2, 1, -1, 2, 3);
    }

    private List<Integer> serve() {
        List<Integer> served = new ArrayList<>();
        for (Integer watch = queue.next(); watch != null; watch = queue.next()) {
            queue.remove(watch);
            served.add(watch);
        }
        return served;
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
