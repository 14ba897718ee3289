package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates clusters whose disks are damaged while nodes are stopped. As long as one intact copy is left, no committed
 * entry is lost, every node starts, and every cluster comes to rest. {@code docs/simulation.md} explains how to replay
 * a seed.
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
            runSeeds(1, 25);
        } else {
            replay(seed);
        }
    }

    @Test
    @Tag("long")
    void moreSeeds() throws Exception {
        runSeeds(26, 275);
    }

    /**
     * Seeds that have found bugs. In the log and the protocol:
     *
     * <ul>
     *   <li>1756: A truncated entry returned, because the record of the truncation was lost and a recovery had started
     *       the next segment.
     *   <li>63: A log whose snapshot is damaged is reset to a position before its base.
     *   <li>137,680,743,659: Such a log used a membership from entries that it had dropped.
     *   <li>684,625,369,824: A damaged record had entries that had just been adopted from after a gap, and the node did
     *       not start.
     *   <li>280,317,535,503: The same, where a new base had adopted the entries and more of them were damaged later.
     *   <li>684,625,374,073: A gap was filled, and then an entry before it was damaged. The intact entries after it
     *       were not found.
     *   <li>6,000,007,515: A node that had lost the snapshot before its log took a new one with the membership of a
     *       later entry.
     * </ul>
     *
     * In the checks (957,038,596,352, 957,038,599,494, 684,625,370,876 and 9,000,053,227):
     *
     * <ul>
     *   <li>A snapshot existed after a restart although its last step had failed.
     *   <li>Entries followed others that the base of the same batch had adopted.
     *   <li>The records and the end mark of the latest write were both damaged, because only its new sectors counted as
     *       written.
     *   <li>A group had to wait, because the only copy of an uncommitted entry was damaged.
     * </ul>
     */
    @Test
    void seedsThatHaveFoundBugs() {
        for (long seed : new long[] {
            63,
            1756,
            137_680_743_659L,
            280_317_535_503L,
            684_625_369_824L,
            6_000_007_515L,
            957_038_596_352L,
            957_038_599_494L,
            684_625_370_876L,
            684_625_374_073L,
            9_000_053_227L
        }) {
            SimReport report = Simulation.run(seed, FaultPlan.decaying(seed), LocalNodeProcess::start);
            assertThat(report.ok()).as("seed %d: %s", seed, report.violation()).isTrue();
        }
    }

    /** Uses new seeds in each run, and prints the first one. {@code -Dsim.from} repeats them. */
    @Test
    @Tag("long")
    void fiveThousandFreshSeeds() throws Exception {
        long fresh = ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000_000L);
        runSeeds(Long.getLong("sim.from", fresh), Long.getLong("sim.count", 5_000));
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
        long start = System.nanoTime();
        SeedRun run = SeedRun.of(first, count, THREADS, FaultPlan::decaying, LocalNodeProcess::start);
        System.out.printf(
                "decaying disks: seeds from %d in %.1f s: %s%n", first, (System.nanoTime() - start) / 1e9, run.stats());
        if (!run.failures().isEmpty()) {
            long seed = run.failures().get(0).seed();
            SimReport report = Simulation.runWithTrace(seed, FaultPlan.decaying(seed), LocalNodeProcess::start);
            throw new AssertionError(failure(report, write(report)) + "\nfailed seeds: "
                    + run.failures().stream()
                            .map(each -> each.seed() + " " + each.violation())
                            .toList());
        }
        assertCovered(run.stats());
    }

    /** Requires that the damage has really occurred. Otherwise the test would prove nothing. */
    private static void assertCovered(SimStats stats) {
        for (Harm harm : Harm.values()) {
            assertThat(stats.count(harm)).as("how often %s happened", harm).isGreaterThan(stats.runs() / rarity(harm));
        }
        assertThat(stats.count(Deed.GROUP_LOST))
                .as("groups that must wait")
                .isLessThanOrEqualTo(1 + stats.runs() / 1_000);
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
            case LOST_BEGINNING -> 5;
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
                + "\nreplay with:\n  mvn -q -pl jangada-testkit -am test -Dtest=DecayTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Ddecay.seed=" + report.seed();
    }

    private static Path write(SimReport report) throws IOException {
        Files.createDirectories(TRACES);
        Path file = TRACES.resolve("decay-" + report.seed() + ".txt");
        Files.write(file, report.trace());
        return file.toAbsolutePath();
    }
}
