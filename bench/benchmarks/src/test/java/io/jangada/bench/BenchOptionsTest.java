package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class BenchOptionsTest {
    /** Starts a process that ignores its input, as a server does, and prints its id. */
    static final class Waiting extends BenchOptions {
        private Waiting() {
            super(1, 1);
        }

        public static void main(String[] args) {
            run(new Waiting(), args);
        }

        @Override
        public Integer call() throws IOException, InterruptedException {
            Process server = new ProcessBuilder("sleep", "600").start();
            System.out.println(server.pid());
            return server.waitFor();
        }
    }

    @Test
    void aTerminatedBenchmarkEndsItsServers() throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "needs SIGTERM");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        Process benchmark = new ProcessBuilder(java, "-cp", classes, Waiting.class.getName()).start();
        long id = Long.parseLong(benchmark.inputReader().lines().findFirst().orElseThrow());
        ProcessHandle server = ProcessHandle.of(id).orElseThrow();
        try {
            benchmark.destroy();
            assertThat(server.onExit()).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void anUnusableFolderIsNamed(@TempDir Path folder) throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        assertThatThrownBy(() -> BenchFolder.begin(file)).hasMessageContainingAll(file.toString(), "--folder");
    }
}
