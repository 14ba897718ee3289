package io.jangada.labs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.labs.LabMode;
import io.jangada.labs.LabPart;
import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.trace.LabTrace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs scenarios of the Raft labs in real time, and prints the figures that the course prints. They need an idle
 * machine, because a leader rejects commands after 300 ms without an answer. {@link RaftLabTest} uses virtual time.
 */
@Tag("long")
@Isolated("the course prescribes timeouts")
class RaftLabRealTimeTest {
    private static final long SEED = 1;

    /** The scenarios mostly wait, so all of them run at the same time. */
    @TestFactory
    Stream<DynamicTest> electionAndLogPass() {
        return play(Set.of(LabPart.ELECTION, LabPart.LOG), Integer.MAX_VALUE);
    }

    @TestFactory
    Stream<DynamicTest> persistenceAndSnapshotsPass() {
        return play(Set.of(LabPart.PERSISTENCE, LabPart.SNAPSHOTS), 1);
    }

    /** Returns a test for each scenario of these parts. At most {@code atOnce} scenarios run at the same time. */
    private static Stream<DynamicTest> play(Set<LabPart> parts, int atOnce) {
        List<Scenario> scenarios = RaftScenarios.all().stream()
                .filter(scenario -> parts.contains(scenario.part()))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(atOnce, scenarios.size()));
        Map<Scenario, Future<LabRun>> runs = new LinkedHashMap<>();
        for (Scenario scenario : scenarios) {
            runs.put(scenario, threads.submit(() -> LabRun.of(scenario, LabMode.REAL, SEED, LabTrace.NONE)));
        }
        threads.shutdown();
        return runs.entrySet().stream()
                .map(run -> DynamicTest.dynamicTest(
                        run.getKey().name(), () -> check(run.getValue().get())));
    }

    private static void check(LabRun run) {
        Scenario scenario = run.scenario();
        System.out.printf(
                "real time: %s %s (%d peers): %.1f s, %d RPCs, %d bytes, %d agreements%n",
                scenario.part().label(),
                scenario.title(),
                scenario.servers(),
                run.seconds(),
                run.outcome().rpcs(),
                run.outcome().bytes(),
                run.outcome().agreements());
        assertThat(run.failure()).isEmpty();
    }
}
