package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates what people do to a group: any order of starts, erased disks, edited lists and different backups. */
public class OperatorSimulationTest {
    private final Map<String, Integer> events = new TreeMap<>();

    /** Runs seeds, and returns the report of each failure. Odd seeds use a list, and even ones ids. */
    public List<String> run(Path folder, long first, long count, int maxFailures) throws IOException {
        List<Path> backups = List.of(folder.resolve("backup-1"), folder.resolve("backup-2"));
        for (int i = 0; i < backups.size(); i++) {
            PortableSnapshot.write(StateSnapshot.of(OperatedHistory.bytesOf(-1L - i)), backups.get(i));
        }
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + count && failures.size() < maxFailures; seed++) {
            OperatedWorld world = new OperatedWorld(seed);
            try {
                if (seed % 2 == 0) {
                    new OperatorWithIds(world, backups).run();
                } else {
                    new OperatorWithList(world, backups).run();
                }
            } catch (RuntimeException | AssertionError e) {
                failures.add("\n-Dsim.from=" + seed + ": " + e + (e.getCause() == null ? "" : ": " + e.getCause())
                        + "\n" + world.describe());
            }
            world.events.add(world.mayMix ? "loss unnoticed" : world.mayFork ? "beyond a limit" : "within the limits");
            world.events.forEach(event -> events.merge(event, 1, Integer::sum));
        }
        System.out.println(
                "operator: " + count + " seeds from " + first + ", " + failures.size() + " failed, " + events);
        return failures;
    }

    @Test
    void theFirstSeeds(@TempDir Path folder) throws IOException {
        assertThat(run(folder, 1, 200, 1)).isEmpty();
        assertThat(events)
                .containsKeys(
                        "member erased",
                        "rolling deployment",
                        "removal",
                        "recovery",
                        "new addresses",
                        "second history",
                        "split brain stopped");
        assertThat(events.get("within the limits")).isGreaterThan(100);
    }

    @Test
    @Tag("long")
    void manyFreshSeeds(@TempDir Path folder) throws IOException {
        assertThat(run(
                        folder,
                        Long.getLong("sim.from", System.currentTimeMillis()),
                        Long.getLong("sim.count", 10_000),
                        12))
                .isEmpty();
    }
}
