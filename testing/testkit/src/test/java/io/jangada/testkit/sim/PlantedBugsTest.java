package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Tests the checkers of the simulator: each injected bug must be found within a limited number of seeds. */
class PlantedBugsTest {
    /** {@code -Dbug} selects bugs by a regular expression, and {@code -Dbug.from} sets the first seed. */
    @TestFactory
    Stream<DynamicTest> everyPlantedBugIsFound() {
        return Stream.of(PlantedBug.values())
                .filter(bug -> bug.name().matches(System.getProperty("bug", ".*")))
                .map(bug -> DynamicTest.dynamicTest(bug.name(), () -> find(bug)));
    }

    private static void find(PlantedBug bug) {
        String violation = BugSearch.find(bug);
        assertThat(violation)
                .as("the violation that %d runs with %s show", BugSearch.RUNS, bug)
                .isNotEmpty();
        assertThat(bug.expected()).as(violation).anyMatch(violation::startsWith);
    }
}
