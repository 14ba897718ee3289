package io.jangada.labs.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.labs.LabMode;
import io.jangada.labs.LabPart;
import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.trace.LabTrace;
import io.jangada.seeds.Seeds;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scenarios of the key-value labs. */
@Execution(ExecutionMode.CONCURRENT)
class KvLabTest {
    private static final int SEEDS = Seeds.count(25);

    static Stream<Scenario> scenarios() {
        return KvScenarios.all().stream();
    }

    private static Scenario named(String name) {
        return scenarios().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    }

    @Test
    void thereAreFourteenWithoutSnapshotsAndNineWith() {
        assertThat(scenarios().filter(each -> each.part() == LabPart.KV)).hasSize(14);
        assertThat(scenarios().filter(each -> each.part() == LabPart.KV_SNAPSHOTS))
                .hasSize(9);
        assertThat(scenarios().map(Scenario::name)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void passesInVirtualTime(Scenario scenario) {
        LabRun run = LabRun.of(scenario, LabMode.VIRTUAL, 1, LabTrace.NONE);
        assertThat(run.failure()).isEmpty();
        assertThat(run.outcome().agreements()).isPositive();
    }

    @Test
    void aRunIsTheSameForTheSameSeed() {
        compareRuns("SnapshotSize4B");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"SnapshotRecover4B", "SnapshotUnreliableRecoverConcurrentPartition4B"})
    void aRunWithCrashesIsTheSameForTheSameSeed(String name) {
        compareRuns(name);
    }

    private static void compareRuns(String name) {
        Scenario scenario = named(name);
        LabRun one = LabRun.of(scenario, LabMode.VIRTUAL, 7, LabTrace.NONE);
        LabRun same = LabRun.of(scenario, LabMode.VIRTUAL, 7, LabTrace.NONE);
        LabRun other = LabRun.of(scenario, LabMode.VIRTUAL, 8, LabTrace.NONE);
        assertThat(one.passed()).isTrue();
        assertThat(same.outcome()).isEqualTo(one.outcome());
        assertThat(same.seconds()).isEqualTo(one.seconds());
        assertThat(other.outcome()).isNotEqualTo(one.outcome());
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("scenarios")
    void passesInVirtualTimeWithManySeeds(Scenario scenario) {
        for (long seed = 100; seed < 100 + SEEDS; seed++) {
            assertThat(LabRun.of(scenario, LabMode.VIRTUAL, seed, LabTrace.NONE).failure())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /** The limit covers an election and a thousand sequential operations. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"Speed4A", "Speed4B"})
    void aThousandOperationsTakeTwoSecondsAtMostInRealTime(String name) {
        LabRun run = LabRun.of(named(name), LabMode.REAL, 1, LabTrace.NONE);
        assertThat(run.failure()).isEmpty();
        System.out.printf("%s in real time: %.2f s with the first election%n", name, run.seconds());
        assertThat(run.seconds()).isLessThan(2 + KvLab.ELECTION_MILLIS / 1_000.0);
    }
}
