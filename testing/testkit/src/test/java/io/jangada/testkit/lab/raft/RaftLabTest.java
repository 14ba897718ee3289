package io.jangada.testkit.lab.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testkit.lab.LabMode;
import io.jangada.testkit.lab.LabPart;
import io.jangada.testkit.lab.LabRun;
import io.jangada.testkit.lab.Scenario;
import io.jangada.testkit.lab.course.Published;
import io.jangada.testkit.lab.trace.Trace;
import io.jangada.testkit.lab.trace.TraceEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every scenario of the Raft labs in virtual time. */
@Execution(ExecutionMode.CONCURRENT)
class RaftLabTest {
    /** The seed determines how many commands a run has, so a comparison with the course's samples needs several. */
    private static final int SEEDS = 3;

    /** The runs of each scenario with the seeds from 1 on. Several tests check them. */
    private static final Map<String, List<LabRun>> RUNS = new ConcurrentHashMap<>();

    private static List<LabRun> runs(Scenario scenario) {
        return RUNS.computeIfAbsent(scenario.name(), name -> run(scenario, SEEDS));
    }

    private static List<LabRun> run(Scenario scenario, int seeds) {
        return LongStream.rangeClosed(1, seeds)
                .mapToObj(seed -> LabRun.of(scenario, LabMode.VIRTUAL, seed, Trace.NONE))
                .toList();
    }

    static Stream<Scenario> scenarios() {
        return RaftScenarios.all().stream();
    }

    @Test
    void allScenariosOfTheCourseExist() {
        Map<LabPart, Long> parts = scenarios().collect(Collectors.groupingBy(Scenario::part, Collectors.counting()));
        assertThat(parts)
                .isEqualTo(
                        Map.of(LabPart.ELECTION, 3L, LabPart.LOG, 10L, LabPart.PERSISTENCE, 8L, LabPart.SNAPSHOTS, 7L));
        List<Function<Scenario, String>> names = List.of(Scenario::name, Scenario::title);
        for (Function<Scenario, String> name : names) {
            assertThat(scenarios().map(name)).doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void passesInVirtualTime(Scenario scenario) {
        for (LabRun run : runs(scenario)) {
            assertThat(run.failure()).as("seed %d", run.seed()).isEmpty();
            assertThat(run.outcome().rpcs()).isPositive();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void costsNoMoreThanTheLargestPublishedSample(Scenario scenario) {
        compareWithPublished(scenario, runs(scenario));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    @Tag("long")
    void costsNoMoreThanTheLargestPublishedSampleWithMoreSeeds(Scenario scenario) {
        compareWithPublished(scenario, run(scenario, 20));
    }

    private static void compareWithPublished(Scenario scenario, List<LabRun> runs) {
        Published.Largest published = Published.largest(scenario);
        long rpcs = 0;
        for (LabRun run : runs) {
            rpcs += run.outcome().rpcs();
            if (published.bytes().isPresent()) {
                assertThat(run.outcome().bytes())
                        .as("bytes with seed %d", run.seed())
                        .isBetween(1L, published.bytes().getAsLong());
            }
        }
        assertThat(rpcs)
                .as("RPCs of all seeds")
                .isBetween(1L, runs.size() * published.rpcs().orElseThrow());
    }

    /** Measured on the clock of the scenarios. About 200 s of it are prescribed waits. */
    @Test
    void togetherTheyTakeLessThanFourMinutes() {
        for (int i = 0; i < SEEDS; i++) {
            int run = i;
            Map<LabPart, Double> seconds = scenarios()
                    .collect(Collectors.groupingBy(Scenario::part, Collectors.summingDouble(scenario -> runs(scenario)
                            .get(run)
                            .seconds())));
            assertThat(seconds.get(LabPart.LOG)).as("3B with seed %d", run + 1).isLessThan(25);
            assertThat(seconds.values().stream()
                            .mapToDouble(Double::doubleValue)
                            .sum())
                    .as("seed %d", run + 1)
                    .isBetween(200.0, 240.0);
        }
    }

    /** So a trace that is recorded after a failure shows the failed run. */
    @ParameterizedTest
    @MethodSource("scenarios")
    void isTheSameWithTheSameSeedWithAndWithoutATrace(Scenario scenario) {
        LabRun once = runs(scenario).get(0);
        CountingTrace trace = new CountingTrace();
        LabRun again = LabRun.of(scenario, LabMode.VIRTUAL, once.seed(), trace);
        assertThat(again.outcome()).isEqualTo(once.outcome());
        assertThat(again.seconds()).isEqualTo(once.seconds());
        assertThat(trace.events.get()).isPositive();
    }

    private static final class CountingTrace implements Trace {
        private final AtomicLong events = new AtomicLong();

        @Override
        public boolean isOn() {
            return true;
        }

        @Override
        public void record(TraceEvent event) {
            events.incrementAndGet();
        }
    }
}
