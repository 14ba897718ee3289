package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testkit.check.SafetyViolation;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Tests the checkers of the simulator: each injected bug must be found within a limited number of seeds. */
class PlantedBugsTest {
    private static final int SEEDS = 200;

    @TestFactory
    Stream<DynamicTest> everyPlantedBugIsFound() {
        return Stream.of(PlantedBug.values()).map(bug -> DynamicTest.dynamicTest(bug.name(), () -> find(bug)));
    }

    private static void find(PlantedBug bug) {
        int plans = 0;
        for (long seed = 1; plans < SEEDS; seed++) {
            FaultPlan plan = bug.plan(seed);
            if (!bug.canShow(plan)) {
                continue;
            }
            plans++;
            SafetyViolation violation =
                    Simulation.run(seed, plan, new PlantedBugFactory(bug)).violation();
            if (violation != null) {
                System.out.println("planted bug " + bug + " found at seed " + seed + ", plan " + plans + ", by "
                        + violation.promise());
                assertThat(bug.expected()).as(violation::toString).contains(violation.promise());
                return;
            }
        }
        throw new AssertionError("the planted bug " + bug + " was not found in " + SEEDS + " plans");
    }
}
