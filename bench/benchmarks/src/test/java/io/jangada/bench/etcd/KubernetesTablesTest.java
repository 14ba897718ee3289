package io.jangada.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.report.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KubernetesTablesTest {
    private static final long MEBIBYTE = 1 << 20;

    private final KubernetesTables tables =
            new KubernetesTables(new KubernetesRun(List.of(KubernetesLoad.UPDATE), 200, 16, 1, 1, null));

    @Test
    void bothRatiosAreAboveOneForASystemThatIsBetterThanEtcd() {
        tables.add("ours", results(3_000, 30));
        tables.add("etcd", results(1_000, 60));

        assertThat(tables.tables().get(0).rows().get(0)).startsWith("update", 128, "ours", 3_000.0, 3.0, 10.0, 6.0);
    }

    @Test
    void ratiosAreMissingWithoutEtcd() {
        tables.add("ours", results(3_000, 30));

        assertThat(tables.tables().get(0).rows().get(0)).startsWith("update", 128, "ours", 3_000.0, null, 10.0, null);
    }

    @Test
    void steadyStateFindsAStallThatCrossesAMultipleOfTenSeconds() {
        // 100 updates a second, except from second 27 to second 33.
        List<SteadyState.Sample> samples = IntStream.rangeClosed(0, 60)
                .mapToObj(second -> new SteadyState.Sample(
                        second,
                        100L * (second - Math.min(6, Math.max(0, second - 27))),
                        (10 + second % 11) * MEBIBYTE,
                        MEBIBYTE,
                        (second == 40 ? 30 : 5) * MEBIBYTE))
                .toList();

        Table table = new SteadyState(60, 11).table("ours", samples, 5);

        assertThat(table.rows().get(0)).containsExactly("ours", 5, 100.0, 40.0, 0.4, 20.0, 1.0, 30.0, 1.5);
    }

    @Test
    void threadsOfAPoolShareTheirRow() {
        ThreadTimes before = new ThreadTimes(Map.of(1L, usage("pool (a)-1", 5)));
        ThreadTimes after =
                new ThreadTimes(Map.of(1L, usage("pool (a)-1", 7), 2L, usage("pool-241975c0ffee (a)-12", 3)));

        assertThat(after.since(before, 1_000)).isEqualTo(Map.of("pool (a)", 60.0));
    }

    /** Returns a thread with one tick of system time. */
    private static ThreadTimes.Usage usage(String name, int userTicks) {
        return ThreadTimes.Usage.of("9 (" + name + ") S 1 9 9 0 -1 64 100 0 0 0 " + userTicks + " 1 0 0 20 0");
    }

    private static KubernetesRun.Results results(int requests, int cpuMillis) {
        Measured measured = new Measured(
                new Load.Result(requests, 1, 2, 3, 4, requests), Duration.ofMillis(cpuMillis), Duration.ZERO, null);
        return new KubernetesRun.Results("defaults", Map.of(KubernetesLoad.UPDATE, measured), Map.of(), Map.of(), null);
    }
}
