package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EmbeddedTarget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the clients of Debian's packages {@code python3-etcd3} (gRPC) and {@code python3-etcd3gw} (JSON). */
@Timeout(120)
@Tag("process")
final class PythonClientsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;

    PythonClientsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd3", "etcd3gw"})
    void theClientWorksUnchanged(String client) throws IOException {
        PythonClient.require(client, folder);
        Path program = folder.resolve("program.py");
        try (InputStream source = PythonClientsTest.class.getResourceAsStream("/clients/" + client + "_client.py")) {
            assertThat(source).isNotNull();
            Files.copy(source, program);
        }
        try (EmbeddedTarget servers = EmbeddedTarget.start(folder.resolve("servers"))) {
            String[] address = servers.endpoints().get(0).split(":", 2);
            ChildProcess.Finished finished = python(
                    program.toString(),
                    address[0],
                    address[1],
                    folder.resolve("backup").toString());
            assertThat(finished.output()).isEqualTo("all calls succeeded\n");
            assertThat(finished.exitCode()).isZero();
        }
    }

    private ChildProcess.Finished python(String... arguments) {
        return ChildProcess.run(PythonClient.command(arguments), folder, "", LIMIT);
    }
}
