package io.jangada.testkit.sim;

import io.jangada.OperatorSimulationTest;
import io.jangada.defects.DefectiveCopy;
import io.jangada.testkit.careless.CarelessSimulationTest;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.explore.Worlds;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Searches for a {@link KnownBug} with the explorer and the simulator. Each search ends at its first violation. */
final class KnownBugSearch {
    /** The beginning of the result of a search without a violation. */
    private static final String NOT_FOUND = "not ";

    /** The result of a search that is not needed, or that lacks the changed code or the fault that the bug needs. */
    static final String NOT_RUN = "–";

    private final KnownBug bug;
    private final DefectiveCopy copy;

    KnownBugSearch(KnownBug bug) {
        this.bug = bug;
        this.copy = DefectiveCopy.withEdits(bug.name(), bug.edits());
    }

    static boolean isFound(String result) {
        return !result.startsWith(NOT_FOUND) && !result.equals(NOT_RUN);
    }

    /** Returns the result of the explorer as a cell of the table. */
    String explore() {
        String worlds = bug.note("explorer");
        if (worlds == null) {
            return NOT_RUN;
        }
        String result = copy.call(Worlds.class, "search", worlds.contains(" ") ? worlds : worlds + " small");
        String[] fields = result.lines().findFirst().orElseThrow().split("\t", -1);
        long states = Long.parseLong(fields[2]);
        return fields[0].isEmpty()
                ? String.format(Locale.ROOT, NOT_FOUND + "in %,d states", states)
                : String.format(Locale.ROOT, "%,d states of %s: %s", states, fields[1], fields[0]);
    }

    /** Returns the result of at most this many runs of the simulator as a cell of the table. */
    String simulate(int limit) {
        long seed = 0;
        for (int runs = 1; runs <= limit; runs++) {
            do {
                seed++;
            } while (bug.planFor(seed) == null);
            String violation = copy.call(KnownBugSearch.class, "runInCopy", bug.name() + " " + seed);
            // Another checker can come first in one seed. The named ones must still find the bug in a later seed.
            String named = bug.note("checkers");
            if (!violation.isEmpty()
                    && (named == null
                            || Arrays.stream(named.split(" "))
                                    .anyMatch(violation.split(":", 2)[0]::endsWith))) {
                System.out.println(bug.name() + ", seed " + seed + ": "
                        + violation.lines().findFirst().orElse(""));
                String without = run(bug, seed);
                if (!without.isEmpty()) {
                    throw new AssertionError("seed " + seed + " also fails without " + bug.name() + ": " + without);
                }
                String failure = bug.notes().getOrDefault("lasting", bug.note("failure"));
                String where = failure != null ? " of " + failure : bug.disksOfSeed();
                return "run " + runs + ", seed " + seed + where + ": "
                        + violation.split(":", 2)[0];
            }
        }
        return NOT_FOUND + "in " + limit + " runs";
    }

    /** Runs in a copy of all classes that contains the bug. */
    static String runInCopy(String bugAndSeed) {
        String[] words = bugAndSeed.split(" ", 2);
        return run(KnownBug.named(words[0]), Long.parseLong(words[1]));
    }

    /** Returns the violation of this seed, beginning with the name of its checker; empty if there is none. */
    private static String run(KnownBug bug, long seed) {
        if (bug.note("failure") != null) {
            return FailureDetectionTest.failureOf(seed);
        } else if ("erased".equals(bug.note("disks"))) {
            return OperatorSimulationTest.failureOf(seed);
        } else if ("careless".equals(bug.note("disks"))) {
            return new CarelessSimulationTest().failureOf(seed);
        } else if (bug.needsOnlyALog()) {
            return describe(LogDecayRun.of(seed, false).violation());
        }
        String lasting = bug.note("lasting");
        SafetyViolation violation = lasting != null
                ? AvailabilityRun.of(seed, LastingFailure.valueOf(lasting), false)
                        .violation()
                : Simulation.run(seed, Objects.requireNonNull(bug.planFor(seed)), LocalNodeProcess::start)
                        .violation();
        return describe(violation);
    }

    private static String describe(@Nullable SafetyViolation violation) {
        return violation == null ? "" : violation.promise() + ": " + violation.getMessage();
    }
}
