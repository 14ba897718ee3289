package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Programs without an SLF4J provider print a hint. Each test runs the counter of the README as a process. */
@Timeout(120)
@Tag("process")
final class MissingLogTest {
    private static final String HINT = "Jangada writes no log";

    private final Path folder;

    MissingLogTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void withoutAProviderTheHintNamesADependency() {
        String output = run(LibraryPath.asText());
        assertThat(output.split(HINT, -1)).as(output).hasSize(2);
        assertThat(output).contains("org.slf4j:slf4j-simple", "org.slf4j:slf4j-nop");
    }

    @Test
    void withAProviderThereIsALogAndNoHint() {
        String logback = ServerCommand.classPath().stream()
                .filter(jar -> jar.getFileName().toString().startsWith("logback-"))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        assertThat(run(LibraryPath.asText() + File.pathSeparator + logback))
                .contains("io.jangada")
                .doesNotContain(HINT);
    }

    /** A user who chooses a provider that writes nothing wants no hint. */
    @Test
    void aSilentProviderIsRespected() throws IOException {
        Path services = Files.createDirectories(folder.resolve("silent/META-INF/services"));
        Files.writeString(
                services.resolve("org.slf4j.spi.SLF4JServiceProvider"),
                "org.slf4j.helpers.NOP_FallbackServiceProvider");
        assertThat(run(LibraryPath.asText() + File.pathSeparator + folder.resolve("silent")))
                .doesNotContain(HINT);
    }

    private String run(String library) {
        String address = "127.0.0.1:" + FreePorts.next();
        ChildProcess.Finished finished = ChildProcess.run(
                List.of(
                        ServerCommand.java(),
                        ServerCommand.SHORT_RUN,
                        "-cp",
                        CounterProgram.compile(folder) + File.pathSeparator + library,
                        CounterProgram.NAME,
                        address,
                        address),
                folder,
                "5\n",
                Duration.ofSeconds(60));
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        assertThat(finished.output().lines()).contains("5");
        return finished.output();
    }
}
