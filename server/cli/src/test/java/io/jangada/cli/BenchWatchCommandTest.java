package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.server.command.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchWatchCommandTest {
    private final TestTerminal terminal = new TestTerminal();

    @Test
    void allEventsAreReceivedAndMeasured(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            terminal.succeeds(
                    "bench",
                    "watch",
                    "--endpoints=" + cluster.endpoint(0),
                    "--watchers=30",
                    "--idle=5",
                    "--rate=100",
                    "--seconds=2",
                    "--warm-up=1",
                    "--watches-per-stream=4");
            assertThat(terminal.out.toString())
                    .startsWith("created 35 watches\n6000 events of 200 updates in ")
                    .containsPattern("delay: p50 [0-9.]+ ms, p99 [0-9.]+ ms, max [0-9.]+ ms")
                    .contains("CPU time of this client: ");
            assertThat(terminal.err.toString()).isEmpty();
        }
    }

    @Test
    void withoutAServerTheMessageNamesASolution() throws IOException {
        String endpoint = "127.0.0.1:" + FreePorts.next();
        assertThat(terminal.run("bench", "watch", "--endpoints=" + endpoint)).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(terminal.err.toString())
                .contains("Cannot reach a server at " + endpoint)
                .contains("jangada dev");
    }

    @Test
    void valuesWithoutSpaceForNumberAndTimeAreRejected() {
        assertThat(terminal.run("bench", "watch", "--value-size=15")).isEqualTo(ExitCode.USAGE);
        assertThat(terminal.err.toString()).contains("Cannot use --value-size 15: it must be at least 16.");
    }
}
