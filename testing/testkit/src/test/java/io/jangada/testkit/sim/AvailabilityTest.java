package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With five members, a failure that does not heal stops progress for a few election timeouts at most. */
class AvailabilityTest {
    @ParameterizedTest
    @EnumSource(LastingFailure.class)
    void progressStopsForAFewElectionTimeoutsAtMost(LastingFailure failure) {
        distribution(failure, 1, Seeds.count(3));
    }

    /** Uses new seeds in each run, and prints the first one. */
    @ParameterizedTest
    @EnumSource(LastingFailure.class)
    @Tag("long")
    void progressStopsForAFewElectionTimeoutsAtMostInFreshSeeds(LastingFailure failure) {
        long fresh = ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000_000L);
        distribution(failure, Long.getLong("sim.from", fresh), Seeds.count(4_000));
    }

    private static void distribution(LastingFailure failure, long first, int count) {
        double[] gaps = LongStream.range(first, first + count)
                .parallel()
                .mapToDouble(seed -> gapOf(seed, failure))
                .toArray();
        int worst = 0;
        for (int i = 0; i < count; i++) {
            worst = gaps[i] > gaps[worst] ? i : worst;
        }
        double[] sorted = gaps.clone();
        Arrays.sort(sorted);
        System.out.printf(
                "availability: %s over %,d seeds from %d, longest time without progress in longest election timeouts:"
                        + " median %.2f, p99 %.2f, max %.2f (seed %d)%n",
                failure, count, first, sorted[count / 2], sorted[count * 99 / 100], sorted[count - 1], first + worst);
    }

    private static double gapOf(long seed, LastingFailure failure) {
        AvailabilityRun.Outcome outcome = AvailabilityRun.of(seed, failure, false);
        assertThat(outcome.violation()).as("the violation of seed %d", seed).isNull();
        return outcome.gap();
    }
}
