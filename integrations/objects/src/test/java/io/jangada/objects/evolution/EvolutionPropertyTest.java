package io.jangada.objects.evolution;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** For all drawn class changes, rollouts and crashes, a release is refused or sees the values of a model. */
final class EvolutionPropertyTest {
    private static final int SEEDS_PER_CHAIN = 4;

    /** Returns the changes and situations that have occurred. */
    private static Set<String> run(long first, long count) throws IOException {
        Set<String> seen = new TreeSet<>();
        ReleaseChain chain = new ReleaseChain(first / SEEDS_PER_CHAIN);
        for (long seed = first; seed < first + count; seed++) {
            if (seed > first && seed % SEEDS_PER_CHAIN == 0) {
                chain = new ReleaseChain(seed / SEEDS_PER_CHAIN);
            }
            try {
                seen.addAll(new RolloutRun(chain, seed).run());
            } catch (AssertionError e) {
                throw new AssertionError("-Dsim.from=" + seed + " -Dsim.count=1: " + e.getMessage() + "\n" + chain, e);
            }
        }
        return seen;
    }

    @Test
    void theFirstSeeds() throws IOException {
        Set<String> seen = run(0, Seeds.count(12));
        assertThat(seen).contains("the state");
        if (!Seeds.isSample()) {
            assertThat(seen)
                    .contains("the state after a migration", "an event after a migration", "refusal")
                    .contains("a scheduled command after a migration", "rollback after additions");
        }
    }

    @Test
    @Tag("long")
    void manyFreshSeeds() throws IOException {
        long count = Long.getLong("sim.count", 5_000);
        Set<String> seen = run(Long.getLong("sim.from", System.currentTimeMillis()), count);
        if (count >= 1_000) {
            assertThat(seen)
                    .containsAll(Stream.of(ReleaseChain.Change.values())
                            .map(Enum::name)
                            .toList())
                    .containsAll(Stream.of(RolloutRun.Fault.values())
                            .map(fault -> fault + " in a migration")
                            .toList())
                    .containsAll(Stream.of(RolloutRun.Flaw.values())
                            .skip(1)
                            .map(flaw -> "refused " + flaw)
                            .toList())
                    .contains("change in CLASS", "change in RECORD", "change in ENUM", "change in SUBTYPE")
                    .contains("change in KEY", "change in EVENT", "change in COMMAND", "conversion of keys")
                    .contains("conversion of rows", "conversion to the same type", "conversion to another type")
                    .contains("group of 1", "group of 3", "group of 5", "skipped release", "refused rollback")
                    .contains("rollback after additions", "rollback before the migration", "rollback too late")
                    .contains("rejected replacement", "rejected unknown value", "the state after a migration")
                    .contains("an event after a migration", "a scheduled command after a migration")
                    .contains("staged rows in a received snapshot", "staged rows in the own snapshot")
                    .contains("start without a schema", "migration without a schema")
                    .contains("two offers", "event dropped in a migration");
        }
    }
}
