package io.jangada.verify.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.KeyValue;
import io.jangada.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the services of simulated clusters. {@code -Dkv.seed=SEED} runs one seed. */
class KvSimulationTest {
    private static final int ENOUGH_FAILURES = 5;
    private static final List<String> RESTORE_CHECKERS =
            List.of("NoRevisionReturns", "NoSkippedChange", "NoStaleComparison", "NoSecondHolder", "NoEarlyLease");

    private long writes;
    private long events;
    private long resumes;
    private long expiredKeys;
    private final Map<String, Long> checks = new TreeMap<>();

    @Test
    void firstSeeds() {
        Long seed = Long.getLong("kv.seed");
        if (seed == null) {
            run(1, Seeds.count(30));
        } else {
            assertThat(KvSimulation.run(seed).violations()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void manyFreshSeeds() {
        run(Long.getLong("kv.from", System.currentTimeMillis()), Long.getLong("kv.count", Seeds.count(5_000)));
    }

    @Test
    void plantedBugsAreFound() {
        assertThat(firstViolation(PlantedBug.FAST_LEASES)).contains("expired early");
        assertThat(firstViolation(PlantedBug.ONE_GRACE)).contains("expired early");
        assertThat(firstViolation(PlantedBug.HASTY_PROGRESS))
                .containsAnyOf("after a progress notification", "never received");
        assertThat(firstViolation(PlantedBug.FINAL_STREAM_ERRORS, "NoFinalError: watcher"))
                .contains("has ended after UNAVAILABLE 'etcdserver: no leader'");
    }

    @Test
    void limitsFollowTheQuorum() {
        for (long seed = 0; seed < 4 * Seeds.count(10); seed++) {
            assertThat(LimitsDraw.run(seed).violations()).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void aRestoreWaitsOnlyForLeasesThatCanBeAlive() {
        for (long seed = 0; seed < Seeds.count(20); seed++) {
            assertThat(LeaseWaitDraw.run(seed).violations()).as("seed %d", seed).isEmpty();
        }
    }

    /** {@code -Dkv.restores=COUNT} runs more seeds. */
    @Test
    void clientsSurviveRestores() {
        for (long seed = 0; seed < Long.getLong("kv.restores", Seeds.count(10)); seed++) {
            assertThat(RestoreDraw.run(seed, PlantedBug.NONE).violations())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void restoresThatKeepTheRevisionBreakEachPromise() {
        Set<String> missing = new TreeSet<>(RESTORE_CHECKERS);
        for (long seed = 1; seed <= 100 && !missing.isEmpty(); seed++) {
            for (String violation :
                    RestoreDraw.run(seed, PlantedBug.KEPT_REVISION).violations()) {
                missing.removeIf(violation::startsWith);
            }
        }
        assertThat(missing).isEmpty();
    }

    private static String firstViolation(PlantedBug bug) {
        return firstViolation(bug, "");
    }

    private static String firstViolation(PlantedBug bug, String start) {
        for (long seed = 1; seed <= 50; seed++) {
            for (String violation : KvSimulation.run(seed, bug).violations()) {
                if (violation.startsWith(start)) {
                    return violation;
                }
            }
        }
        return "no violation";
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        KvSimulation.Outcome once = KvSimulation.run(7);
        KvSimulation.Outcome again = KvSimulation.run(7);
        assertThat(again.report().traceHash()).isEqualTo(once.report().traceHash());
        assertThat(again.checks()).isEqualTo(once.checks());
        assertThat(again.history().writes()).isEqualTo(once.history().writes());
        assertThat(again.history().leaseCalls()).isEqualTo(once.history().leaseCalls());
    }

    private void run(long first, long count) {
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + count && failures.size() < ENOUGH_FAILURES; seed++) {
            KvSimulation.Outcome outcome = KvSimulation.run(seed);
            count(outcome.history());
            outcome.checks().forEach((checker, judged) -> checks.merge(checker, judged, Long::sum));
            if (!outcome.violations().isEmpty()) {
                failures.add("seed " + seed + " (" + outcome.report().plan() + "):\n"
                        + String.join("\n", outcome.violations()));
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%d seeds: %d answered writes, %d events, %d resumed watches, %d keys of ended leases%n",
                count,
                writes,
                events,
                resumes,
                expiredKeys);
        assertThat(failures).isEmpty();
        if (Seeds.isSample()) {
            return;
        }
        // Otherwise the simulations would prove nothing.
        assertThat(writes).as("answered writes").isGreaterThan(50 * count);
        assertThat(events).as("events").isGreaterThan(100 * count);
        assertThat(resumes).as("resumed watches").isGreaterThan(5 * count);
        assertThat(expiredKeys).as("keys of ended leases").isGreaterThan(count);
        assertThat(checks.get("WritesFit")).as("WritesFit").isGreaterThan(10 * count);
        for (String checker :
                List.of("OneHolder", "NoAccessWithoutPermission", "NoStaleRefusal", "WholeState", "KeptHistory")) {
            assertThat(checks.get(checker)).as(checker).isGreaterThan(10 * count);
        }
        for (String checker : List.of("NoForeignLease", "OwnLease", "NoAccessAfterLogout")) {
            assertThat(checks.get(checker)).as(checker).isGreaterThan(count / 2);
        }
        for (String checker : RESTORE_CHECKERS) {
            assertThat(checks.get(checker)).as(checker).isGreaterThan(count);
        }
    }

    private void count(History history) {
        writes += history.writes().stream().filter(Write::isKnown).count();
        for (WatchRecord watch : history.watches()) {
            String member = "";
            for (WatchRecord.Response response : watch.responses()) {
                events += response.events().size();
                resumes += member.isEmpty() || member.equals(response.member()) ? 0 : 1;
                member = response.member();
                expiredKeys += response.events().stream()
                        .filter(event -> event.deletion() && leaseOf(event.prevKv()) != 0)
                        .count();
            }
        }
    }

    private static long leaseOf(@Nullable KeyValue previous) {
        return previous == null ? 0 : previous.lease();
    }
}
