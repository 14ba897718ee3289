package io.jangada.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ObjectSimulationTest {
    private static Set<String> run(long first, long count) {
        Set<String> seen = new TreeSet<>();
        for (long seed = first; seed < first + count; seed++) {
            UpgradeRun run = new UpgradeRun(seed);
            try {
                run.run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dsim.from=" + seed + ": " + e, e);
            }
            seen.addAll(run.seen);
        }
        return seen;
    }

    @Test
    void theFirstSeeds() {
        Set<String> seen = run(1, Seeds.count(40));
        assertThat(seen).contains("old command", "event", "lost and repeated messages");
        if (!Seeds.isSample()) {
            assertThat(seen)
                    .contains("new command", "CommandRejectedException", "SessionExpiredException", "repeated event");
        }
    }

    @Test
    @Tag("long")
    void manyFreshSeeds() {
        assertThat(run(Long.getLong("sim.from", System.currentTimeMillis()), Long.getLong("sim.count", 2_000)))
                .contains("event");
    }
}
