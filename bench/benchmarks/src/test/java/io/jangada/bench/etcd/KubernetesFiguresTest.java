package io.jangada.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KubernetesFiguresTest {
    private static final long MEBIBYTE = 1 << 20;

    @Test
    void steadyStateFindsAStallThatCrossesAMultipleOfTenSeconds() {
        // 100 updates a second, except from second 27 to second 33.
        List<SteadyState.Sample> samples = IntStream.rangeClosed(0, 60)
                .mapToObj(second -> new SteadyState.Sample(
                        second,
                        100L * (second - Math.min(6, Math.max(0, second - 27))),
                        (10 + second % 11) * MEBIBYTE,
                        MEBIBYTE,
                        (second == 40 ? 30 : 5) * MEBIBYTE))
                .toList();

        List<Double> values = new ArrayList<>();
        new SteadyState(60, 11).add(samples, (_, _, _, value) -> values.add(value));

        assertThat(values).containsExactly(100.0, 40.0, 1.0, 30.0, 1.5);
    }

    @Test
    void threadsOfAPoolShareTheirRow() {
        ThreadTimes before = new ThreadTimes(Map.of(1L, usage("pool (a)-1", 5)));
        ThreadTimes after =
                new ThreadTimes(Map.of(1L, usage("pool (a)-1", 7), 2L, usage("pool-241975c0ffee (a)-12", 3)));

        assertThat(after.since(before, 1_000)).isEqualTo(Map.of("pool (a)", 60.0));
    }

    /** Returns a thread with one tick of system time. */
    private static ThreadTimes.Usage usage(String name, int userTicks) {
        return ThreadTimes.Usage.of("9 (" + name + ") S 1 9 9 0 -1 64 100 0 0 0 " + userTicks + " 1 0 0 20 0");
    }
}
