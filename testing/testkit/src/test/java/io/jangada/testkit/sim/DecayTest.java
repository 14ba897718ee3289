package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates clusters whose disks are damaged while nodes are stopped. As long as one intact copy is left, no committed
 * entry is lost, every node starts, and every cluster comes to rest. {@code docs/internals/testing.md} explains how to
 * replay a seed.
 */
class DecayTest {
    private static final int THREADS = 2;
    private static final int SHOWN_LINES = 60;
    private static final Path TRACES = Path.of("target", "simulation");

    /** Runs the first seeds, or the seed in {@code -Ddecay.seed} with a trace. */
    @Test
    void firstSeeds() throws Exception {
        Long seed = Long.getLong("decay.seed");
        if (seed == null) {
            runSeeds(1, Seeds.count(25));
        } else {
            replay(seed);
        }
    }

    @Test
    @Tag("long")
    void moreSeeds() throws Exception {
        runSeeds(26, Seeds.count(275));
    }

    /** Uses new seeds in each run, and prints the first one. {@code -Dsim.from} repeats them. */
    @Test
    @Tag("long")
    void fiveThousandFreshSeeds() throws Exception {
        long fresh = ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000_000L);
        runSeeds(Long.getLong("sim.from", fresh), Long.getLong("sim.count", Seeds.count(5_000)));
    }

    /** Runs the first seeds, or those of {@code -Dsim.from} and {@code -Dsim.count}. */
    @Test
    void lostSnapshots() throws Exception {
        SimStats stats = requireNoViolation(
                Long.getLong("sim.from", 1), Long.getLong("sim.count", Seeds.count(10)), LostSnapshotPlans::of);
        assertThat(stats.count(Harm.LOST_BEGINNING)).isGreaterThan(stats.runs() / 2);
    }

    @Test
    void theSameSeedGivesTheSameRunToTheLastEvent() {
        compareTwoRuns(1, 1);
    }

    @Test
    @Tag("long")
    void moreSeedsGiveTheSameRunToTheLastEvent() {
        compareTwoRuns(2, 10);
    }

    private static void compareTwoRuns(long first, long last) {
        for (long seed = first; seed <= last; seed++) {
            SimReport once = Simulation.run(seed, FaultPlan.decaying(seed), LocalNodeProcess::start);
            SimReport again = Simulation.runWithTrace(seed, FaultPlan.decaying(seed), LocalNodeProcess::start);
            assertThat(again.traceHash()).as("seed " + seed).isEqualTo(once.traceHash());
        }
    }

    private static void runSeeds(long first, long count) throws Exception {
        assertCovered(requireNoViolation(first, count, FaultPlan::decaying));
    }

    private static SimStats requireNoViolation(long first, long count, LongFunction<FaultPlan> plans) throws Exception {
        long start = System.nanoTime();
        SeedRun run = SeedRun.of(first, count, THREADS, plans, LocalNodeProcess::start);
        System.out.printf(
                "decaying disks: seeds from %d in %.1f s: %s%n", first, (System.nanoTime() - start) / 1e9, run.stats());
        if (!run.failures().isEmpty()) {
            long seed = run.failures().get(0).seed();
            SimReport report = Simulation.runWithTrace(seed, plans.apply(seed), LocalNodeProcess::start);
            throw new AssertionError(failure(report, write(report)) + "\nfailed seeds: "
                    + run.failures().stream()
                            .map(each -> each.seed() + " " + each.violation())
                            .toList());
        }
        return run.stats();
    }

    /** Requires that the damage has really occurred. Otherwise the test would prove nothing. */
    private static void assertCovered(SimStats stats) {
        if (Seeds.isSample()) {
            return;
        }
        for (Harm harm : Harm.values()) {
            assertThat(stats.count(harm)).as("how often %s happened", harm).isGreaterThan(stats.runs() / rarity(harm));
        }
        assertThat(stats.count(Deed.GROUP_LOST))
                .as("groups that must wait")
                .isLessThanOrEqualTo(stats.runs() / 1_000 + SimulationTest.byChance(stats));
        assertThat(stats.acknowledged()).as("acknowledged writes").isGreaterThan(50 * stats.runs());
        assertThat(stats.elections()).as("elections").isGreaterThan(4 * stats.runs());
        assertThat(stats.undecided()).as("undecided histories").isLessThanOrEqualTo(stats.runs() / 100);
    }

    /** Each kind of damage must occur in one of this number of runs at least. */
    private static int rarity(Harm harm) {
        return switch (harm) {
            // Power rarely fails during a write, and a few runs have most of these failures.
            case SPOILED_WRITE -> 40;
            // The last position of a log is stored twice.
            case LOST_END -> 10;
            // This needs the loss of the snapshot that covers the entries before the log.
            case LOST_BEGINNING -> 30;
            default -> 4;
        };
    }

    private static void replay(long seed) throws IOException {
        SimReport report = Simulation.runWithTrace(seed, FaultPlan.decaying(seed), LocalNodeProcess::start);
        Path file = write(report);
        System.out.println("seed " + report.seed() + ": " + report.plan() + "\n" + report.stats() + "\ntrace: " + file);
        assertThat(report.ok()).as(() -> failure(report, file)).isTrue();
    }

    private static String failure(SimReport report, Path file) {
        List<String> trace = report.trace();
        List<String> end = trace.subList(Math.max(0, trace.size() - SHOWN_LINES), trace.size());
        return "seed " + report.seed() + " violated a rule: " + report.violation() + "\nplan: " + report.plan()
                + "\nlast events:\n" + trace.get(0) + "\n" + String.join("\n", end) + "\nwhole trace: " + file
                + "\nreplay with:\n  mvn -q -pl :jangada-testkit -am test -Dtest=DecayTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Ddecay.seed=" + report.seed()
                + "\nor, for lostSnapshots, with -Dtest=DecayTest#lostSnapshots -Dsim.count=1 -Dsim.from="
                + report.seed();
    }

    private static Path write(SimReport report) throws IOException {
        Files.createDirectories(TRACES);
        Path file = TRACES.resolve("decay-" + report.seed() + ".txt");
        Files.write(file, report.trace());
        return file.toAbsolutePath();
    }
}
