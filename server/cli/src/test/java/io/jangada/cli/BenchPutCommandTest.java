package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.server.command.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchPutCommandTest {
    private final TestTerminal terminal = new TestTerminal();

    @Test
    void theClientsShareTheCountAndTheWarmUpIsNotMeasured(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            String endpoints = "--endpoints=" + cluster.endpoint(0);
            terminal.succeeds("bench", "put", endpoints, "--count=20", "--clients=3", "--warm-up=2");
            terminal.succeeds("get", endpoints, "bench/", "--prefix", "--count-only");
            assertThat(terminal.out.toString())
                    .startsWith("20 puts of 256 bytes by 3 clients in ")
                    .containsPattern("latency: p50 [0-9.]+ ms, p90 [0-9.]+ ms, p99 ")
                    .endsWith("\n20\n");
        }
    }

    @Test
    void withoutAServerTheMessageNamesIt() throws IOException {
        String endpoint = "127.0.0.1:" + FreePorts.next();
        assertThat(terminal.run("bench", "put", "--endpoints=" + endpoint, "--clients=2"))
                .isEqualTo(ExitCode.UNREACHABLE);
        assertThat(terminal.err.toString()).contains("Cannot reach a server at " + endpoint);
    }
}
