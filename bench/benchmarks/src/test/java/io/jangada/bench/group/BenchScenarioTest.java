package io.jangada.bench.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class BenchScenarioTest {
    @Test
    void killedFollowerRestartsWithAllCommands(@TempDir Path folder) throws Exception {
        try (Cluster cluster = Cluster.start(Library.JANGADA, folder)) {
            MeasuredProcess follower = cluster.followers().get(0);
            follower.ask("begin " + Load.closed(8, 16, Integer.MAX_VALUE));
            long commands = Load.Result.of(follower.ask("end")).operations();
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
    void costsHaveARowForEachLoad(@TempDir Path folder) throws Exception {
        Table table = BenchScenario.COSTS.run(new ScenarioSetup(folder, 256, 1, 1, 8, 10_000));
        assertThat(table.rows()).hasSize(4).allSatisfy(row -> assertThat(row).hasSameSizeAs(table.columns()));
    }

    @Test
    void warmUpMeasuresBothPeriods(@TempDir Path folder) throws Exception {
        Table table = BenchScenario.WARM_UP.run(new ScenarioSetup(folder, 256, 1, 1, 8, 10_000));

        assertThat(table.rows()).map(row -> row.get(0)).containsExactly("first 15 s", "warm");
        assertThat(table.rows()).allSatisfy(row -> assertThat(row).hasSameSizeAs(table.columns()));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void objectsAreMeasuredOnEachRouteAndDuringASnapshot(@TempDir Path folder) throws Exception {
        Table table = BenchScenario.OBJECTS.run(new ScenarioSetup(folder, 256, 1, 1, 8, 10_000));

        assertThat(table.rows().stream().map(row -> row.get(0)).distinct())
                .containsExactly(
                        "1,000 rows",
                        "from a follower",
                        "from a client",
                        "queries",
                        "10,000 rows",
                        "raw commands",
                        "10 MB, no snapshot",
                        "10 MB, during a snapshot");
        assertThat(table.rows()).allSatisfy(row -> assertThat(row).hasSameSizeAs(table.columns()));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void storeSweepReportsEachSizeAndDeletesItsFiles(@TempDir Path folder) throws Exception {
        Table table = BenchScenario.STORE_SIZE.run(new ScenarioSetup(folder, 256, 1, 1, 8, 10_000));

        assertThat(table.rows()).map(row -> row.get(0)).containsExactly(200, 2_000, 10_000);
        assertThat(table.rows()).allSatisfy(row -> assertThat(row).hasSameSizeAs(table.columns()));
        assertThat(folder).isEmptyDirectory();
    }
}
