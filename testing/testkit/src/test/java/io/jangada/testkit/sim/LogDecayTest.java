package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import io.jangada.testkit.sim.LogDecayRun.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs one follower on a disk with frequent power failures and damage; see {@link LogDecayRun}. */
class LogDecayTest {
    private static final int SHOWN_LINES = 60;

    /** Runs the first seeds, or the seed in {@code -Dlog.seed}. */
    @Test
    void firstSeeds() {
        Long seed = Long.getLong("log.seed");
        if (seed == null) {
            runSeeds(1, Seeds.count(100));
        } else {
            Outcome outcome = LogDecayRun.of(seed, true);
            outcome.trace().forEach(System.out::println);
            assertThat(outcome.violation()).isNull();
        }
    }

    /** Uses new seeds in each run, and prints the first one. {@code -Dsim.from} repeats them. */
    @Test
    @Tag("long")
    void freshSeeds() {
        long fresh = ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000_000L);
        runSeeds(Long.getLong("sim.from", fresh), Long.getLong("sim.count", Seeds.count(20_000)));
    }

    private static void runSeeds(long first, long count) {
        long start = System.nanoTime();
        SimStats stats = new SimStats();
        List<Long> failed = new ArrayList<>();
        for (long seed = first; seed < first + count; seed++) {
            Outcome outcome = LogDecayRun.of(seed, false);
            stats.add(outcome.stats());
            if (outcome.violation() != null) {
                System.out.println("seed " + seed + ": " + outcome.violation());
                failed.add(seed);
            }
        }
        System.out.printf(
                "decaying log: %d seeds from %d in %.1f s%n", count, first, (System.nanoTime() - start) / 1e9);
        assertThat(failed).as(() -> describe(failed.get(0))).isEmpty();
        if (Seeds.isSample()) {
            return;
        }
        for (Harm harm : Harm.values()) {
            if (harm != Harm.REPAIRED) {
                assertThat(stats.count(harm)).as("how often %s happened", harm).isGreaterThan(count / 2);
            }
        }
    }

    private static String describe(long seed) {
        Outcome outcome = LogDecayRun.of(seed, true);
        List<String> trace = outcome.trace();
        return "seed " + seed + " violated a rule: " + outcome.violation() + "\nlast events:\n"
                + String.join("\n", trace.subList(Math.max(0, trace.size() - SHOWN_LINES), trace.size()))
                + "\nreplay with:\n  mvn -q -pl :jangada-testkit -am test -Dtest=LogDecayTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dlog.seed=" + seed + "\n";
    }
}
