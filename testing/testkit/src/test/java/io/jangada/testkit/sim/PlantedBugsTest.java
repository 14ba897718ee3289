package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Tests the checkers of the simulator: each injected bug must be found within a limited number of seeds. */
class PlantedBugsTest {
    /** One bug each of disks, elections, replication, state machines, reads and clients. The first seed shows them. */
    private static final Set<PlantedBug> SAMPLE = EnumSet.of(
            PlantedBug.SYNC_THAT_DOES_NOTHING,
            PlantedBug.VOTE_NOT_WRITTEN,
            PlantedBug.COMMIT_TAKEN_TOO_FAR,
            PlantedBug.STATE_MACHINE_THAT_DIVERGES,
            PlantedBug.READ_WITHOUT_A_ROUND,
            PlantedBug.PROPOSED_TWICE);

    @TestFactory
    Stream<DynamicTest> aSampleOfThePlantedBugsIsFound() {
        return tests(SAMPLE::contains);
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> allOtherPlantedBugsAreFound() {
        return tests(bug -> !SAMPLE.contains(bug));
    }

    /** {@code -Dbug} selects bugs by a regular expression, and {@code -Dbug.from} sets the first seed. */
    private static Stream<DynamicTest> tests(Predicate<PlantedBug> selected) {
        return Stream.of(PlantedBug.values())
                .filter(selected)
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
