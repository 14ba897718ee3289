package io.jangada.bench.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Contender.Kind;
import io.jangada.bench.run.Settings;
import io.jangada.bench.run.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class LibraryLoadsTest {
    private static final Contender SYSTEM = new Contender(Kind.JANGADA, Path.of(""));

    @Test
    void killedFollowerRestartsWithAllCommands(@TempDir Path folder) throws Exception {
        try (Cluster cluster = Cluster.start(Cluster.rawNode(SYSTEM), folder)) {
            MeasuredProcess follower = cluster.followers().get(0);
            long commands =
                    Load.Result.of(follower.ask("load " + Load.counted(8, 16))).operations();
            long pid = follower.handle().pid();

            follower.kill();
            follower.restart();
            cluster.requireEqualNodes();
            follower.awaitApplied(commands);

            assertThat(commands).isGreaterThanOrEqualTo(8);
            assertThat(follower.handle().pid()).isNotEqualTo(pid);
        }
    }

    @Test
    void warmUpMeasuresBothPeriods(@TempDir Path folder) throws Exception {
        assertThat(rows(RawCommands::warmUp, folder)).containsExactly("first 5 s", "after the warm-up");
    }

    @Test
    void objectsAreMeasuredOnEachRouteAndDuringASnapshot(@TempDir Path folder) throws Exception {
        assertThat(rows(ObjectCosts::small, folder))
                .map(row -> row.replaceFirst(",.*", ""))
                .containsOnly("commands", "from a follower", "from a client", "queries");
        assertThat(rows(ObjectCosts::large, folder))
                .contains("10,000 rows, 1,024 in flight", "5 MB, 64 in flight, during a snapshot");
    }

    private static Set<String> rows(Workload.Body load, Path folder) throws Exception {
        Set<String> rows = new LinkedHashSet<>();
        load.run(SYSTEM, new Settings(Duration.ofSeconds(1), Duration.ZERO, folder), (row, _, _, _) -> rows.add(row));
        return rows;
    }
}
