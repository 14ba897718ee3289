package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.command.ExitCode;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the process of a command ends. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
@Tag("process")
final class CommandExitTest {
    private static final int AFTER_SIGTERM = 128 + 15;

    private final Path folder;
    private final Path errors;

    CommandExitTest(@TempDir Path folder) {
        this.folder = folder;
        this.errors = folder.resolve("errors");
    }

    @Test
    void aClientFailsIfItsOutputIsLost() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            String endpoints = "--endpoints=" + cluster.endpoint(0);
            new TestTerminal().succeeds("put", endpoints, "key", "value");
            failsOnAFullDisk("get", endpoints, "--timeout=60000", "key");
        }
    }

    @Test
    void theServerCommandFailsIfItsOutputIsLost() throws Exception {
        failsOnAFullDisk("server", "--version");
    }

    @Test
    void aSignalRevokesTheLeaseOfACommandThatWaitsForItsLock() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1);
                TestTerminal holder = new TestTerminal()) {
            String endpoints = "--endpoints=" + cluster.endpoint(0);
            var _ = holder.start("lock", endpoints, "--ttl=600", "mutex");
            holder.out.await(text -> text.endsWith("\n"));
            Process waiting = process("lock", endpoints, "--timeout=60000", "--ttl=600", "mutex", "touch", "ran")
                    .start();
            try {
                while (!output("get", endpoints, "--prefix", "mutex/").matches("(?s)mutex/.*mutex/.*")) {
                    assertThat(waiting.isAlive()).as("the command waits").isTrue();
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }
                waiting.destroy();
                assertThat(waiting.waitFor()).isEqualTo(AFTER_SIGTERM);
            } finally {
                waiting.destroyForcibly();
            }
            assertThat(output("lease", "list", endpoints)).startsWith("found 1 leases");
            assertThat(errors).content().doesNotContain("jangada: ");
            assertThat(folder.resolve("ran")).doesNotExist();
        }
    }

    private void failsOnAFullDisk(String... arguments) throws Exception {
        Process process =
                process(arguments).redirectOutput(new File("/dev/full")).start();
        assertThat(process.waitFor()).isEqualTo(ExitCode.FAILED);
        assertThat(errors).content().contains("jangada: Cannot write to standard output");
    }

    private static String output(String... arguments) {
        TestTerminal terminal = new TestTerminal();
        terminal.succeeds(arguments);
        return terminal.out.toString();
    }

    private ProcessBuilder process(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                Main.class.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return builder.redirectError(errors.toFile());
    }
}
