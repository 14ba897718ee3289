package io.jangada.labs.defects;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.defects.DefectiveCopy;
import io.jangada.defects.Edit;
import io.jangada.labs.LabMode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the labs: for each defect, a scenario must fail that passes without the defect. */
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class DefectsTest {
    private static final int SEEDS = 300;
    /**
     * In real time, a deadlock needs two threads at the same time, which does not happen in each run on a busy machine.
     */
    private static final int RUNS_IN_REAL_TIME = 10;

    @TestFactory
    Stream<DynamicTest> everyDefectIsDetected() {
        return Stream.of(Defect.values()).map(defect -> DynamicTest.dynamicTest(defect.name(), () -> detect(defect)));
    }

    private static void detect(Defect defect) {
        long seed = detectingSeed(defect);
        assertThat(ScenarioRunner.run(defect.scenario(), defect.mode().name(), seed, defect.limitSeconds()))
                .as("without the defect, seed %s", seed)
                .isEqualTo(ScenarioRunner.PASSED);
        List<Edit> frameEdits = defect.frameEdits();
        if (!frameEdits.isEmpty()) {
            assertThat(run(defect, DefectiveCopy.of(defect.name() + "-frame", frameEdits), seed))
                    .as("with the frame, but without the defect, seed %s", seed)
                    .isEqualTo(ScenarioRunner.PASSED);
        }
    }

    /**
     * Returns the seed in {@link Defect}, or the next one that detects the defect. A change to the protocol can make
     * another seed necessary.
     */
    private static long detectingSeed(Defect defect) {
        DefectiveCopy copy = DefectiveCopy.of(defect.name(), defect.edits());
        String verdict = "";
        boolean real = defect.mode() == LabMode.REAL;
        for (long seed = defect.seed(); seed < defect.seed() + (real ? RUNS_IN_REAL_TIME : SEEDS); seed++) {
            verdict = run(defect, copy, seed);
            if (verdict.contains(defect.message())) {
                if (!real && seed != defect.seed()) {
                    System.out.println("set the seed of " + defect + " to " + seed + ": " + verdict);
                }
                return seed;
            }
        }
        throw new AssertionError(defect.scenario() + " no longer detects " + defect + "; its result is '" + verdict
                + "'. Run DefectSearchTest to find another scenario or seed");
    }

    private static String run(Defect defect, DefectiveCopy copy, long seed) {
        return ScenarioRunner.runIn(copy, defect.scenario(), defect.mode(), seed, defect.limitSeconds());
    }
}
