package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates only clusters that run on hosts, a third of them with damaged disks. {@code docs/internals/testing.md}
 * explains how to replay a seed.
 */
class HostSimulationTest {
    private static final int THREADS = Integer.getInteger("sim.threads", 2);
    private static final int SHOWN_LINES = 40;
    private static final Path TRACES = Path.of("target", "simulation");

    /** Runs the first seeds, or the seed in {@code -Dhosts.seed} with a trace. */
    @Test
    void firstSeeds() throws Exception {
        Long seed = Long.getLong("hosts.seed");
        if (seed == null) {
            assertThat(requireNoViolation(1, Seeds.count(20)).runs()).isEqualTo(Seeds.count(20));
        } else {
            SimReport report = trace(seed);
            assertThat(report.ok()).as(() -> describe(report)).isTrue();
        }
    }

    /** Uses new seeds in each run, and prints the first one. {@code -Dsim.from} repeats them. */
    @Test
    @Tag("long")
    void freshSeeds() throws Exception {
        long fresh = ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000_000L);
        SimStats stats =
                requireNoViolation(Long.getLong("sim.from", fresh), Long.getLong("sim.count", Seeds.count(20_000)));
        for (HostEvent event : HostEvent.values()) {
            assertThat(stats.count(event)).as("how often %s happened", event).isGreaterThan(stats.runs() / 200);
        }
        assertThat(stats.count(Deed.GROUP_LOST))
                .as("groups that must wait")
                .isLessThanOrEqualTo(stats.runs() / 200 + SimulationTest.byChance(stats));
    }

    @Test
    void theSameSeedGivesTheSameRunToTheLastEvent() {
        for (long seed = 1; seed <= Seeds.count(3); seed++) {
            SimReport once = Simulation.run(seed, FaultPlan.onHosts(seed), LocalNodeProcess::start);
            SimReport again = Simulation.runWithTrace(seed, FaultPlan.onHosts(seed), LocalNodeProcess::start);
            assertThat(again.traceHash()).as("seed " + seed).isEqualTo(once.traceHash());
        }
    }

    private static SimStats requireNoViolation(long first, long count) throws Exception {
        long start = System.nanoTime();
        SeedRun run = SeedRun.of(first, count, THREADS, FaultPlan::onHosts, LocalNodeProcess::start);
        System.out.printf(
                "hosts: seeds from %d in %.1f s: %s%n", first, (System.nanoTime() - start) / 1e9, run.stats());
        if (!run.failures().isEmpty()) {
            run.failures().forEach(each -> System.out.println("seed " + each.seed() + ": " + each.violation()));
            throw new AssertionError(describe(trace(run.failures().get(0).seed())));
        }
        return run.stats();
    }

    /** Runs a seed, and writes its trace to a file. */
    private static SimReport trace(long seed) throws IOException {
        SimReport report = Simulation.runWithTrace(seed, FaultPlan.onHosts(seed), LocalNodeProcess::start);
        Files.createDirectories(TRACES);
        Files.write(fileOf(seed), report.trace());
        System.out.println("seed " + seed + ": " + report.plan() + "\ntrace: " + fileOf(seed));
        return report;
    }

    private static Path fileOf(long seed) {
        return TRACES.resolve("hosts-" + seed + ".txt").toAbsolutePath();
    }

    private static String describe(SimReport report) {
        List<String> trace = report.trace();
        List<String> end = trace.subList(Math.max(0, trace.size() - SHOWN_LINES), trace.size());
        return "seed " + report.seed() + " violated a rule: " + report.violation() + "\nlast events:\n" + trace.get(0)
                + "\n" + String.join("\n", end)
                + "\nreplay with:\n  mvn -q -pl :jangada-testkit -am test -Dtest=HostSimulationTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dhosts.seed=" + report.seed();
    }
}
