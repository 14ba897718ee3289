package io.jangada.server.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.LogRotation;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rotation of log files and its settings. */
@Timeout(120)
class LogRotationTest {
    private static final Instant NOW = Instant.parse("2026-03-10T00:00:00Z");

    private final Path folder;
    private final Path file;

    LogRotationTest(@TempDir Path folder) {
        this.folder = folder;
        this.file = folder.resolve("a.log");
    }

    @Test
    void rotationWithoutAFileIsReported() {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        context.getLogger(ProcessLog.class).addAppender(lines);
        context.getLogger(ProcessLog.class).setAdditive(false);
        try {
            LogSettings withFile = settings("{}");
            ProcessLog.configure(context, withFile);
            assertThat(lines.list).isEmpty();
            ProcessLog.configure(
                    context,
                    new LogSettings(withFile.level(), false, List.of(LogSettings.STDERR), withFile.rotation()));
            assertThat(lines.list).singleElement().asString().contains("--enable-log-rotation has no effect");
        } finally {
            context.stop();
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void fullFilesAreCompressedWithoutALostLine() throws IOException, InterruptedException {
        Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-------"));
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        List<String> numbers =
                IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        try {
            ProcessLog.configure(context, settings("{\"MaxSize\": 1, \"compress\": true}"));
            for (String number : numbers) {
                context.getLogger("Sample").info("{} {}", "x".repeat(9_000), number);
                OutputQueue.flushAll();
            }
            while (names().stream().anyMatch(name -> name.startsWith("a-") && !name.endsWith(".gz"))) {
                Thread.sleep(10);
            }
        } finally {
            context.stop();
        }
        assertThat(names()).hasSize(3).endsWith("a.log");
        List<String> lines = new ArrayList<>();
        for (String name : names()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(name))))
                    .isEqualTo("rw-------");
            lines.addAll(content(name).lines().toList());
        }
        assertThat(lines).map(line -> line.substring(line.lastIndexOf(' ') + 1)).isEqualTo(numbers);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 4", "3, 0, 3", "0, 2, 2", "1, 2, 1", "3, 2, 2"})
    void onlyBackupsBeyondTheLimitsAreDeleted(int maxBackups, int maxDays, int kept) throws IOException {
        List<String> backups = List.of(
                "a-2026-03-09T12-00-00.000.log",
                "a-2026-03-08T12-00-00.000.log.gz",
                "a-2026-03-07T12-00-00.000.log",
                "a-2026-03-06T12-00-00.000.log.gz");
        List<String> expected =
                new ArrayList<>(List.of("a.log", "a-b-2020-01-01T00-00-00.000.log", "a-" + "x".repeat(23) + ".log"));
        for (String name : Stream.concat(backups.stream(), expected.stream()).toList()) {
            Files.createFile(folder.resolve(name));
        }
        new LogBackups(file, new LogRotation(1, maxBackups, maxDays, false, false)).cleanUp(NOW);
        expected.addAll(backups.subList(0, kept));
        assertThat(names()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void backupsSurviveEqualTimesAndAnInterruptedCompression() throws IOException {
        LogBackups backups = new LogBackups(file, new LogRotation(1, 0, 0, true, false));
        for (String text : List.of("first", "second")) {
            Files.writeString(file, text);
            backups.add(NOW);
        }
        Files.writeString(folder.resolve("a-2026-03-10T00-00-00.000.log.gz.tmp"), "partial");
        backups.cleanUp(NOW);
        assertThat(names()).hasSize(3);
        assertThat(content("a-2026-03-10T00-00-00.000.log.gz")).isEqualTo("first");
        assertThat(content("a-2026-03-10T00-00-00.001.log.gz")).isEqualTo("second");
    }

    @Test
    void theKeysHaveTheUnitsAndDefaultsOfEtcd() {
        assertThat(settings("{\"maxsize\": 0}").rotation()).isEqualTo(new LogRotation(100 << 20, 0, 0, false, false));
        assertThat(settings("{\"maxsize\": 4096, \"maxbackups\": 2, \"maxage\": 3, \"localtime\": true}")
                        .rotation())
                .isEqualTo(new LogRotation(4L << 30, 2, 3, false, true));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"maxsizes": 1}   | the key 'maxsizes' is unknown
            {"maxsize": "1"}  | maxsize must be a whole number
            {"maxage": -1}    | maxage must be a whole number
            {"maxage": 1.5}   | maxage must be a whole number
            {"compress": 1}   | compress must be true or false
            {maxsize: 1}      | must be a JSON object
            {"maxsize": 1     | must be a JSON object
            {} {}             | must be a JSON object
            []                | must be a JSON object
            """)
    void otherTextIsRejected(String json, String reason) {
        assertThatThrownBy(() -> settings(json))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("log-rotation-config-json", reason);
    }

    private LogSettings settings(String json) {
        Settings settings = new Settings();
        settings.put(Setting.LOG_OUTPUTS, file.toString(), "test");
        settings.put(Setting.ENABLE_LOG_ROTATION, "true", "test");
        settings.put(Setting.LOG_ROTATION_CONFIG_JSON, json, "test");
        return LogSettings.of(settings);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(path -> String.valueOf(path.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    private String content(String name) throws IOException {
        try (InputStream raw = Files.newInputStream(folder.resolve(name));
                InputStream in = name.endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
