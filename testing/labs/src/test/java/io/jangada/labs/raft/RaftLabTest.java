package io.jangada.labs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.labs.LabMode;
import io.jangada.labs.LabPart;
import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.trace.LabTrace;
import io.jangada.labs.trace.TraceEvent;
import io.jangada.seeds.Seeds;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every scenario of the Raft labs in virtual time. */
@Execution(ExecutionMode.CONCURRENT)
class RaftLabTest {
    /** The runs by scenario and seed. Several tests check each. */
    private static final Map<String, LabRun> RUNS = new ConcurrentHashMap<>();

    private static LabRun run(Scenario scenario, long seed) {
        return RUNS.computeIfAbsent(
                scenario.name() + "/" + seed, _ -> LabRun.of(scenario, LabMode.VIRTUAL, seed, LabTrace.NONE));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.count(3));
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
        assertThat(run(scenario, 1).failure()).isEmpty();
        assertThat(run(scenario, 1).outcome().rpcs()).isPositive();
    }

    /** The number of calls depends on how many commands are committed before the next one starts. */
    @Test
    void theLimitsForCallsHoldWithManySeeds() {
        Scenario count = scenarios()
                .filter(each -> each.name().equals("Count"))
                .findFirst()
                .orElseThrow();
        for (long seed = 1; seed <= Seeds.count(100); seed++) {
            assertThat(run(count, seed).failure()).as("seed %d", seed).isEmpty();
        }
    }

    /** The course allows six minutes, of which about 200 s are prescribed waits. Measured in virtual time. */
    @ParameterizedTest
    @MethodSource("seeds")
    void togetherTheyPassInLessThanSixMinutes(long seed) {
        List<LabRun> runs = scenarios().map(scenario -> run(scenario, seed)).toList();
        assertThat(runs).allSatisfy(run -> assertThat(run.failure()).isEmpty());
        assertThat(runs.stream().mapToDouble(LabRun::seconds).sum()).isBetween(200.0, 360.0);
    }

    /** So a trace that is recorded after a failure shows the failed run. */
    @ParameterizedTest
    @MethodSource("scenarios")
    void isTheSameWithTheSameSeedWithAndWithoutATrace(Scenario scenario) {
        LabRun once = run(scenario, 1);
        CountingTrace trace = new CountingTrace();
        LabRun again = LabRun.of(scenario, LabMode.VIRTUAL, once.seed(), trace);
        assertThat(again.outcome()).isEqualTo(once.outcome());
        assertThat(again.seconds()).isEqualTo(once.seconds());
        assertThat(trace.events.get()).isPositive();
    }

    private static final class CountingTrace implements LabTrace {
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
