package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks that the command treats each flag of etcd as the table in the manual says. */
class EtcdFlagsPageTest {
    private static final Path PAGE = Path.of("docs/server/moving-from-etcd.md");
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    private record Row(String flag, String result, String reason) {}

    @Test
    void theTableHasEachFlagOnceWithItsResult() throws IOException {
        List<Row> rows = rows();
        assertThat(rows).extracting(Row::flag).doesNotHaveDuplicates().containsAll(EtcdFlags.names());
        ServerConfig defaults = EtcdSettings.read(Map.of(), Map.of(), _ -> {});
        CommandLine command = EtcdCommand.commandLine(Map.of());
        for (Row row : rows) {
            String flag = row.flag();
            assertThat(command.getCommandSpec().optionsMap()).containsKeys("--" + flag, "--experimental-" + flag);
            Optional<EtcdFlags.Rule> rule = EtcdFlags.rule(flag);
            if (row.result().equals("works")) {
                assertThat(Setting.ofKey(EtcdFlags.currentName(flag)).isPresent()
                                != rule.equals(Optional.of(EtcdFlags.CONVERTED)))
                        .as(flag)
                        .isTrue();
                continue;
            }
            assertThat(Setting.ofKey(flag)).isEmpty();
            assertThat(rule.map(EtcdFlags.Rule::reason)).as(flag).contains(row.reason());
            if (row.result().equals("no effect")) {
                assertThat(EtcdSettings.read(Map.of(flag, "true"), Map.of(), _ -> {}))
                        .isEqualTo(defaults);
            } else {
                assertThat(row.result()).startsWith("rejected");
                assertThatThrownBy(() -> EtcdSettings.read(Map.of(flag, "true"), Map.of(), _ -> {}))
                        .hasMessageEndingWith(row.reason());
                for (String harmless : names(row.result())) {
                    assertThat(EtcdSettings.read(Map.of(flag, harmless), Map.of(), _ -> {}))
                            .isEqualTo(defaults);
                }
            }
        }
    }

    private static List<Row> rows() throws IOException {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve(PAGE))) {
            root = root.resolve("..").toRealPath();
            assertThat(root.getNameCount()).as("a folder with " + PAGE).isPositive();
        }
        List<Row> rows = new ArrayList<>();
        Files.readAllLines(root.resolve(PAGE)).stream()
                .dropWhile(line -> !line.startsWith("| flags | result |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split("\\|", -1))
                .forEach(cells ->
                        names(cells[1]).forEach(flag -> rows.add(new Row(flag, cells[2].strip(), cells[3].strip()))));
        return rows;
    }

    private static List<String> names(String cell) {
        return NAME.matcher(cell).results().map(name -> name.group(1)).toList();
    }
}
