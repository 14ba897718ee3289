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
 * Simulates clusters of production nodes with many seeds. {@code docs/internals/testing.md} explains how to replay a
 * seed.
 */
class SimulationTest {
    private static final int THREADS = 2;
    private static final int SHOWN_LINES = 60;
    private static final Path TRACES = Path.of("target", "simulation");
    private static final List<Deed> EXCUSES = List.of(Deed.GROUP_LOST, Deed.NO_HEALTHY_MAJORITY);

    /** Runs the first seeds, or the seed in {@code -Dsim.seed} with a trace. */
    @Test
    void firstSeeds() throws Exception {
        Long seed = Long.getLong("sim.seed");
        if (seed == null) {
            runSeeds(1, Seeds.count(100));
        } else {
            replay(seed);
        }
    }

    @Test
    @Tag("long")
    void moreSeeds() throws Exception {
        runSeeds(101, Seeds.count(400));
    }

    /** Uses new seeds in each run, and prints the first one. {@code -Dsim.from} repeats them. */
    @Test
    @Tag("long")
    void tenThousandFreshSeeds() throws Exception {
        long fresh = ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000_000L);
        runSeeds(Long.getLong("sim.from", fresh), Long.getLong("sim.count", Seeds.count(10_000)));
    }

    private static void replay(long seed) throws IOException {
        SimReport report = Simulation.runWithTrace(seed, LocalNodeProcess::start);
        Path file = write(report);
        System.out.println("seed " + report.seed() + ": " + report.plan() + "\n" + report.stats() + "\ntrace: " + file);
        assertThat(report.ok()).as(() -> failure(report, file)).isTrue();
    }

    @Test
    void theSameSeedGivesTheSameRunToTheLastEvent() {
        compareTwoRuns(1, 2);
        assertThat(Simulation.run(1, LocalNodeProcess::start).traceHash())
                .isNotEqualTo(Simulation.run(2, LocalNodeProcess::start).traceHash());
    }

    @Test
    @Tag("long")
    void moreSeedsGiveTheSameRunToTheLastEvent() {
        compareTwoRuns(3, 20);
    }

    private static void compareTwoRuns(long first, long last) {
        for (long seed = first; seed <= last; seed++) {
            SimReport once = Simulation.run(seed, LocalNodeProcess::start);
            SimReport again = Simulation.runWithTrace(seed, LocalNodeProcess::start);
            assertThat(again.traceHash()).as("seed " + seed).isEqualTo(once.traceHash());
        }
    }

    private static void runSeeds(long first, long count) throws Exception {
        assertCovered(requireNoViolation(first, count));
    }

    private static SimStats requireNoViolation(long first, long count) throws Exception {
        long start = System.nanoTime();
        SeedRun run = SeedRun.of(first, count, THREADS, LocalNodeProcess::start);
        System.out.printf(
                "simulation: seeds from %d in %.1f s: %s%n", first, (System.nanoTime() - start) / 1e9, run.stats());
        if (!run.failures().isEmpty()) {
            long seed = run.failures().get(0).seed();
            SimReport report = Simulation.runWithTrace(seed, LocalNodeProcess::start);
            throw new AssertionError(failure(report, write(report)) + "\nfailed seeds: "
                    + run.failures().stream().map(SimReport::seed).toList());
        }
        return run.stats();
    }

    /** Requires that the faults have really occurred. Otherwise the test would prove nothing. */
    private static void assertCovered(SimStats stats) {
        if (Seeds.isSample()) {
            return;
        }
        for (Fault fault : Fault.values()) {
            // Nodes are wiped only if the protocol can tolerate it.
            long least = fault == Fault.WIPE ? stats.runs() / 20 : stats.runs() / 5;
            assertThat(stats.count(fault)).as("how often %s happened", fault).isGreaterThan(least);
        }
        for (Deed deed : Deed.values()) {
            long least = stats.runs() / rarity(deed);
            // A run with fewer seeds than the rarity can lack the deed by chance.
            if (least > 0 && !EXCUSES.contains(deed)) {
                assertThat(stats.count(deed))
                        .as("how often %s was achieved", deed)
                        .isGreaterThan(least);
            }
        }
        for (Deed excuse : EXCUSES) {
            assertThat(stats.count(excuse))
                    .as("how often %s excused a run", excuse)
                    .isLessThanOrEqualTo(stats.runs() / 200 + byChance(stats));
        }
        assertThat(stats.elections()).as("elections").isGreaterThan(4 * stats.runs());
        assertThat(stats.acknowledged()).as("acknowledged writes").isGreaterThan(50 * stats.runs());
        assertThat(stats.reads()).as("linearizable reads").isGreaterThan(20 * stats.runs());
        assertThat(stats.undecided()).as("undecided histories").isLessThanOrEqualTo(stats.runs() / 100);
    }

    /** Returns by how much a rare event can exceed its usual count in a sample of new seeds. */
    static long byChance(SimStats stats) {
        return 1 + (long) Math.sqrt((double) stats.runs()) / 7;
    }

    /**
     * Each deed must occur in one of this number of runs at least. A few runs have most of them, so these bounds are
     * far below the mean. A sample of 500 new seeds stays above them.
     */
    private static int rarity(Deed deed) {
        return switch (deed) {
            // A node that receives a snapshot has rarely taken one of its own before.
            case SNAPSHOT_FILES_PASSED_OVER -> 200;
            case SESSION_EXPIRED, SESSIONS_RECOVERED, SESSION_PIPELINED -> 20;
            case BACKUP_RESTORED, TRANSFER_BEFORE_CLOSE -> 10;
            case DAMAGED_BACKUP_REJECTED -> 30;
            case TRIAL_FAILED, FOREIGN_SESSION_RESTORED -> 200;
            // These need a fault in the last milliseconds of a restore.
            case RESTORE_OUTCOME_UNKNOWN, TRIAL_RECOVERED -> 1_000;
            // Few nodes are idle for a second.
            case READ_AFTER_RESTART -> 100;
            // Such a batch is expensive.
            case HUGE_BATCH_APPLIED -> 1_000;
            case IDLE_LEADER_STOPPED, HOST_CALL_INTERRUPTED -> 20;
            // These need membership changes and a further condition.
            case WITNESS_PROMOTED, LATE_REMOVAL -> 200;
            case WAITED_FOR_SPACE -> 200;
            case TRANSFER_FAILED, WITNESS_ELECTED, NEVER_LEADS_ELECTED, UPGRADE, ROLLBACK, RELEASE_CONFIRMED -> 20;
            default -> 3;
        };
    }

    private static String failure(SimReport report, Path file) {
        List<String> trace = report.trace();
        List<String> end = trace.subList(Math.max(0, trace.size() - SHOWN_LINES), trace.size());
        return "seed " + report.seed() + " violated a rule: " + report.violation() + "\nplan: " + report.plan()
                + "\nlast events:\n" + trace.get(0) + "\n" + String.join("\n", end) + "\nwhole trace: " + file
                + "\nreplay with:\n  mvn -q -pl :jangada-testkit -am test -Dtest=SimulationTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dsim.seed=" + report.seed();
    }

    private static Path write(SimReport report) throws IOException {
        Files.createDirectories(TRACES);
        Path file = TRACES.resolve("seed-" + report.seed() + ".txt");
        Files.write(file, report.trace());
        return file.toAbsolutePath();
    }
}
