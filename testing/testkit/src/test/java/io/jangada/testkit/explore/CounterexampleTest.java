package io.jangada.testkit.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.scenario.ScenarioFile;
import io.jangada.defects.DefectiveCopy;
import io.jangada.testkit.sim.KnownBug;
import org.junit.jupiter.api.Test;

/** Searches cores with planted bugs, and runs the printed scenarios as {@code ScenarioFilesTest} does. */
class CounterexampleTest {

    @Test
    void aSafetyViolationIsPrintedAsAScenarioFile() {
        String scenario = find("TRAP_04_OLD_TERM_COMMITTED", "election-old-term", "CommittedByOwnTerm");

        assertThat(scenario).endsWith("1 commits and applies 2\n");
        assertThat(run(scenario)).doesNotContain("commits and applies 2");
    }

    @Test
    void aMajorityWithoutProgressIsPrintedAsAScenarioFile() {
        String scenario = find("LEARNER_NEVER_STANDS", "joint-takeover", Finding.PROGRESS);

        assertThat(scenario).contains("the nodes [1, 3, 4] commit nothing").doesNotContain("4 is leader");
        assertThat(run(scenario)).contains("4 is leader");
    }

    /** Returns the scenario, which must be a valid file for the core with the bug. */
    private static String find(String bug, String world, String property) {
        DefectiveCopy copy =
                DefectiveCopy.withEdits("explore-" + world, KnownBug.named(bug).edits());
        String[] result = copy.call(Worlds.class, "search", world + " small").split("\n", 2);

        assertThat(result[0]).startsWith(property + "\t" + world + "\t");
        assertThat(copy.call(CounterexampleTest.class, "run", result[1])).isEqualTo(result[1]);
        return result[1];
    }

    static String run(String scenario) {
        return new ScenarioFile("the scenario", scenario).run();
    }
}
