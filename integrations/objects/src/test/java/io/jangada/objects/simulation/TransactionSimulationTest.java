package io.jangada.objects.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class TransactionSimulationTest {
    /** Returns the faults and situations that have occurred. */
    private static Set<String> run(long first, long count) throws InterruptedException {
        Set<String> seen = new TreeSet<>();
        for (long seed = first; seed < first + count; seed++) {
            TransactionRun run = new TransactionRun(seed);
            try {
                run.run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dsim.from=" + seed + ": " + e, e);
            }
            seen.addAll(run.history.seen);
        }
        return seen;
    }

    @Test
    void theFirstSeeds() throws InterruptedException {
        Set<String> seen = run(1, Seeds.count(40));
        assertThat(seen).contains("event", "timer", "THROWS", "HANGS", "runs with different results");
        if (!Seeds.isSample()) {
            assertThat(seen)
                    .containsAll(Stream.of(TransactionRun.Fault.values())
                            .map(Enum::name)
                            .toList())
                    .containsAll(Stream.of(BankProgram.Ending.values())
                            .filter(ending -> ending != BankProgram.Ending.VARIES)
                            .map(Enum::name)
                            .toList())
                    .contains("lost and repeated messages", "snapshot sent", "rollback with added fields")
                    .contains("rejected: time", "rejected: size", "rejected: unstorable", "rejected: two leaders")
                    .contains("rejected: unknown command", "CommandFailedException", "OutcomeUnknownException")
                    .contains("runs with different endings", "effect without a result", "cancelled timer")
                    .contains("listener fails", "listener blocks", "repeated event", "dropped event", "query hangs")
                    .contains("event of an unknown class", "fast clock", "slow clock")
                    .contains("outcome lost in CRASH", "outcome lost in PARTITION", "outcome lost in TRANSFER")
                    .contains("remote client", "caller survives two JVMs", "rejected: duplicate")
                    .contains("repeated key", "expired key", "rejected: key", "timer after an exception")
                    .contains("repetition", "missed period", "TICK throws", "VISIT throws", "job across a failover");
        }
    }

    private static void runLoad(long first, long count) throws InterruptedException {
        for (long seed = first; seed < first + count; seed++) {
            LoadRun run = new LoadRun(seed);
            try {
                run.run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dsim.from=" + seed + " with " + run.disturbance + ": " + e, e);
            }
        }
    }

    @Test
    void oneSeedOfEachDisturbanceUnderLoad() throws InterruptedException {
        runLoad(1, LoadRun.Disturbance.values().length);
    }

    @Test
    @Tag("long")
    void loadWithFreshSeeds() throws InterruptedException {
        runLoad(Long.getLong("sim.from", System.currentTimeMillis()), Long.getLong("sim.count", 1_000));
    }

    @Test
    void aSeedAlwaysGivesTheSameRun() throws InterruptedException {
        for (long seed = 1; seed <= Seeds.count(2); seed++) {
            assertThat(new TransactionRun(seed).run()).isEqualTo(new TransactionRun(seed).run());
        }
    }

    @Test
    @Tag("long")
    void manyFreshSeeds() throws InterruptedException {
        assertThat(run(Long.getLong("sim.from", System.currentTimeMillis()), Long.getLong("sim.count", 5_000)))
                .contains("event");
    }
}
