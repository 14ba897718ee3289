package io.jangada.server.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.joran.spi.JoranException;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.LogSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;

/** Tests the level, the formats and the files of the log. */
class ProcessLogTest {
    private final LoggerContext context = new LoggerContext();
    private final Path file;

    ProcessLogTest(@TempDir Path folder) throws JoranException {
        this.file = folder.resolve("server.log");
        context.setMDCAdapter(new LogbackMDCAdapter());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(ProcessLog.class.getResource("/io/jangada/server/logback.xml"));
    }

    @AfterEach
    void close() {
        context.stop();
    }

    @Test
    void textIsAppendedFromTheLevelOnAndItsTimeHasAZone() throws IOException {
        Files.writeString(file, "earlier\n");
        ProcessLog.configure(context, new LogSettings(Level.ERROR, false, List.of(file.toString())));
        context.getLogger("Sample").warn("hidden");
        context.getLogger("io.netty.Sample").warn("hidden");
        context.getLogger("Sample").error("user {}", "a\nb");
        OutputQueue.flushAll();
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(2).startsWith("earlier");
        String[] words = lines.get(1).split(" ", 2);
        assertThat(OffsetDateTime.parse(words[0]).getYear()).isPositive();
        assertThat(words[1]).isEqualTo("ERROR Sample: user a\\nb");
    }

    @Test
    void eachEventIsOneLineOfJson() throws IOException {
        ProcessLog.configure(context, new LogSettings(Level.DEBUG, true, List.of(file.toString())));
        context.getLogger("io.netty.Sample").debug("hidden");
        context.getLogger("Sample").debug("user \"{}\"", "a\033", new IOException("b\nc"));
        OutputQueue.flushAll();
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(1);
        JsonObject line = JsonParser.parseString(lines.get(0)).getAsJsonObject();
        assertThat(line.get("level").getAsString()).isEqualTo("debug");
        assertThat(OffsetDateTime.parse(line.get("ts").getAsString()).getYear()).isPositive();
        assertThat(line.get("msg").getAsString()).isEqualTo("user \"a\\u001b\"");
        assertThat(line.get("stacktrace").getAsString()).contains("IOException: b\\nc", "ProcessLogTest");
    }

    /** A named pipe without an active reader blocks as a stalled disk does. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("process")
    void aBlockedFileBlocksNeitherTheCallerNorAnotherFile() throws IOException, InterruptedException {
        Path pipe = file.resolveSibling("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        context.resetTurboFilterList();
        try (RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw")) {
            ProcessLog.configure(
                    context, new LogSettings(Level.INFO, false, List.of(pipe.toString(), file.toString())));
            for (int i = 0; i < 20; i++) {
                context.getLogger("Sample").info("{} {}", "x".repeat(9_000), i);
            }
            while (!Files.readString(file).endsWith(" 19\n")) {
                Thread.sleep(10);
            }
            for (int i = 0; i < 20; i++) {
                assertThat(reader.readLine()).endsWith(" " + i);
            }
        }
    }

    @Test
    void aFileThatCannotBeWrittenIsRejected() {
        LogSettings settings = new LogSettings(
                Level.INFO, false, List.of(file.resolve("inside").toString()));
        assertThatThrownBy(() -> ProcessLog.configure(context, settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(file.toString(), "--log-outputs");
    }
}
