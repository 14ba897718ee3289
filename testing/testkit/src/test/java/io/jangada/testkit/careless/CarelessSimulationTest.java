package io.jangada.testkit.careless;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.FolderTree;
import io.jangada.seeds.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A node stops only if its state may be wrong, and deletes its log only for a snapshot that it owns. */
@EnabledOnOs({OS.LINUX, OS.MAC})
public class CarelessSimulationTest {
    private final Map<String, Integer> events = new TreeMap<>();

    /** Returns the violated property and the trace of a seed; empty if it passes. */
    public String failureOf(long seed) {
        Path folder = CarelessRun.unchecked(() -> Files.createTempDirectory("careless"));
        try {
            CarelessRun run = new CarelessRun(seed, folder);
            String failure = run.run();
            run.events.forEach(event -> events.merge(event, 1, Integer::sum));
            return failure;
        } finally {
            FolderTree.deleteIfPossible(folder);
        }
    }

    private void run(long first, long count) {
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + count && failures.size() < 3; seed++) {
            String failure = failureOf(seed);
            if (!failure.isEmpty()) {
                failures.add("\n-Dsim.from=" + seed + ": " + failure);
            }
        }
        System.out.println("careless: " + count + " seeds from " + first + ", " + events);
        assertThat(failures).isEmpty();
    }

    @Test
    void theFirstSeeds() {
        run(1, Seeds.count(200));
        assertThat(events).containsKey("lost and repeated messages");
        if (!Seeds.isSample()) {
            assertThat(events.keySet())
                    .containsAll(Stream.of(Mistake.values()).map(Mistake::name).toList())
                    .contains(
                            "hasty skip",
                            "corrected after its answer",
                            "correction undone",
                            "bad release after an acknowledgement",
                            "skip refused",
                            "skipped 1",
                            "skipped 2",
                            "stopped after applying",
                            "sessions refused at the start",
                            "sessions refused later");
        }
    }

    @Test
    @Tag("long")
    void manyFreshSeeds() {
        run(Long.getLong("sim.from", System.currentTimeMillis()), Long.getLong("sim.count", Seeds.count(5_000)));
    }
}
