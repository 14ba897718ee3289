package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import io.jangada.seeds.Seeds;
import io.jangada.storage.PortableSnapshot;
import io.jangada.testkit.check.SafetyViolation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates what people do to a group: any order of starts, erased disks, edited lists and different backups. */
public class OperatorSimulationTest {
    private final Map<String, Integer> events = new TreeMap<>();

    private static final List<Path> BACKUPS = List.of(backupOf(-1), backupOf(-2));

    private static Path backupOf(long state) {
        try {
            Path file = Files.createTempFile("state" + state + "-", null);
            file.toFile().deleteOnExit();
            PortableSnapshot.write(StateSnapshot.of(OperatedHistory.bytesOf(state)), file);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the violated property and the trace of a seed; empty if it passes. */
    public static String failureOf(long seed) {
        return failureOf(seed, new OperatedWorld(seed));
    }

    /** Each fourth seed continues with restores, in a world of their own. */
    private static String failureOf(long seed, OperatedWorld world) {
        String failure = failureOf(seed, world, false);
        if (!failure.isEmpty() || seed % 4 != 1) {
            return failure;
        }
        OperatedWorld second = new OperatedWorld(seed);
        failure = failureOf(seed, second, true);
        world.events.addAll(second.events);
        return failure;
    }

    private static String failureOf(long seed, OperatedWorld world, boolean restores) {
        try {
            if (restores) {
                new OperatorOfRestores(world).run();
            } else if (seed % 4 >= 2) {
                new OperatorOfPods(world).run();
            } else if (seed % 4 == 0) {
                new OperatorWithIds(world, BACKUPS).run();
            } else {
                new OperatorWithList(world, BACKUPS).run();
            }
            return "";
        } catch (SafetyViolation e) {
            return e.getMessage() + "\n" + world.describe();
        } catch (IOException | RuntimeException | AssertionError e) {
            return "NoFailure: " + e + ": " + e.getCause() + "\n" + world.describe();
        }
    }

    private List<String> run(long first, long count, int maxFailures) {
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + count && failures.size() < maxFailures; seed++) {
            OperatedWorld world = new OperatedWorld(seed);
            String failure = failureOf(seed, world);
            if (!failure.isEmpty()) {
                failures.add("\n-Dsim.from=" + seed + ": " + failure);
            }
            world.events.add(world.mayMix ? "loss unnoticed" : world.mayFork ? "beyond a limit" : "within the limits");
            world.events.forEach(event -> events.merge(event, 1, Integer::sum));
        }
        System.out.println(
                "operator: " + count + " seeds from " + first + ", " + failures.size() + " failed, " + events);
        return failures;
    }

    @Test
    void theFirstSeeds() {
        assertThat(run(1, Seeds.count(400), 1)).isEmpty();
        if (Seeds.isSample()) {
            return;
        }
        assertThat(events)
                .containsKeys(
                        "member erased",
                        "rolling deployment",
                        "removal",
                        "recovery",
                        "one backup twice",
                        "recovery during the start of an epoch",
                        "new addresses",
                        "second history",
                        "surge",
                        "stranger",
                        "erased majority with ids",
                        "erased majority with a list",
                        "address replaced",
                        "lost address replaced",
                        "address announced",
                        "copy announced",
                        "choice of a survivor",
                        "wrong release",
                        "rollback",
                        "power failure",
                        "stale record",
                        "copies",
                        "recovery without a restart",
                        "predecessor yielded",
                        "outvoted replica restarts",
                        "wrong state copied",
                        "split brain stopped");
        assertThat(events.get("within the limits")).isGreaterThan(Seeds.count(200));
    }

    @Test
    @Tag("long")
    void manyFreshSeeds() {
        assertThat(run(
                        Long.getLong("sim.from", System.currentTimeMillis()),
                        Long.getLong("sim.count", Seeds.count(10_000)),
                        12))
                .isEmpty();
    }
}
