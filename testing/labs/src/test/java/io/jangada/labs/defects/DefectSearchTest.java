package io.jangada.labs.defects;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.defects.DefectiveCopy;
import io.jangada.labs.LabMode;
import io.jangada.labs.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs all scenarios with each defect in virtual time, and prints which of them detect it, with the first seed.
 * {@code -Djangada.lab.defect=A4_COMMITS...} selects one defect, and {@code -Djangada.lab.seeds=100} sets the number of
 * seeds.
 */
@Tag("long")
class DefectSearchTest {
    private static final long SEEDS = Long.getLong("jangada.lab.seeds", 30);
    private static final long LIMIT_SECONDS = 60;

    @TestFactory
    Stream<DynamicTest> whichScenariosDetectIt() {
        String only = System.getProperty("jangada.lab.defect", "");
        // Defects that block threads are detected in real time only.
        return Stream.of(Defect.values())
                .filter(defect ->
                        defect.mode() == LabMode.VIRTUAL && defect.name().startsWith(only))
                .map(defect -> DynamicTest.dynamicTest(defect.name(), () -> search(defect)));
    }

    private static void search(Defect defect) {
        DefectiveCopy copy = DefectiveCopy.of(defect.name() + "-search", defect.edits());
        List<String> detecting = new ArrayList<>();
        for (Scenario scenario : ScenarioRunner.scenarios()) {
            int failures = 0;
            String first = "";
            for (long seed = 1; seed <= SEEDS; seed++) {
                String verdict = ScenarioRunner.runIn(copy, scenario.name(), LabMode.VIRTUAL, seed, LIMIT_SECONDS);
                if (!verdict.equals(ScenarioRunner.PASSED)) {
                    first = failures == 0 ? "seed " + seed + ": " + verdict : first;
                    failures++;
                }
            }
            if (failures > 0) {
                detecting.add(scenario.name());
                System.out.println(defect + ": " + scenario.name() + " fails with " + failures + " of " + SEEDS
                        + " seeds; " + first);
            }
        }
        assertThat(detecting)
                .as("scenarios that detect it within " + SEEDS + " seeds")
                .isNotEmpty();
    }
}
