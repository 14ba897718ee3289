package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.machine.StateMachineSimulator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class SqliteOrdersTest {
    @Test
    @Tag("process")
    void everyOrderSurvivesKillsAndAnErasedMember(@TempDir Path folder) throws Exception {
        List<String> items = new ArrayList<>();
        try (ExampleGroup group = new ExampleGroup(SqliteOrders.class, folder)) {
            for (int id = 1; id <= 3; id++) {
                assertThat(group.type(id, "no item")).contains("An item has 1 to 40 letters");
            }
            for (int killed = 1; killed <= 3; killed++) {
                group.kill(killed);
                for (int i = 0; i < 15; i++) {
                    items.add("item" + items.size());
                    assertThat(group.type(killed % 3 + 1, items.get(items.size() - 1)))
                            .isEqualTo(Integer.toString(items.size()));
                }
                if (killed == 3) {
                    Files.move(group.folderOf("orders-", 3), folder.resolve("erased"));
                }
                group.restart(killed);
                assertThat(group.type(killed, "?")).isEqualTo(String.join(",", items));
            }
            IntStream.rangeClosed(1, 3).forEach(group::kill);
            assertThat(group.folderOf("orders-", 3)).isDirectoryContaining("glob:**.part");
            for (int id = 1; id <= 3; id++) {
                group.restart(id);
            }
            for (int id = 1; id <= 3; id++) {
                assertThat(group.type(id, "?")).isEqualTo(String.join(",", items));
            }
        }
    }

    @Test
    void theSimulatorComparesTheRows() {
        var summary = StateMachineSimulator.of(
                        () -> new SessionStateMachine<>(new SqliteOrders(), ResultCodec.TEXT),
                        random -> ("item" + random.nextInt(-1, 9)).getBytes(UTF_8))
                .view(sessions -> ((SqliteOrders) sessions.wrapped()).items())
                .run(1, Seeds.count(2));
        assertThat(summary.restoredSnapshots()).isPositive();
    }
}
