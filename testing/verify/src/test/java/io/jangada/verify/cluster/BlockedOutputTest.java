package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code etcd} with a full pipe as its standard output, its standard error and its log file. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(OS.LINUX)
@Tag("release")
final class BlockedOutputTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theServerServesAndStops(boolean readerReturns, @TempDir Path folder) throws IOException {
        List<Integer> ports = FreePorts.take(2);
        String client = "127.0.0.1:" + ports.get(0);
        assertThat(ChildProcess.run(List.of("mkfifo", "pipe"), folder, "", LIMIT)
                        .exitCode())
                .isZero();
        String fill = "dd if=/dev/zero of=pipe bs=4096 oflag=nonblock; exec \"$@\" >pipe 2>pipe";
        List<String> command = new ArrayList<>(List.of("bash", "-c", fill, "bash"));
        command.addAll(ServerCommand.etcd(
                "--log-outputs=stdout,stderr,pipe",
                "--listen-client-urls=http://" + client,
                "--advertise-client-urls=http://" + client,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(1)));
        try (RandomAccessFile reader =
                        new RandomAccessFile(folder.resolve("pipe").toFile(), "rw");
                ChildProcess server = ChildProcess.start(command, folder, Map.of(), folder.resolve("dd.log"))) {
            Waiting.until("health", LIMIT, () -> HealthProbe.isHealthy(client), server::log);
            assertThat(LocalCommand.run("put", "key", "value", "--endpoints=" + client, "--timeout=60000")
                            .exitCode())
                    .isZero();
            server.terminate();
            for (int outputs = 0; readerReturns && outputs < 3; ) {
                outputs += reader.readLine().endsWith("JangadaServer: stopped") ? 1 : 0;
            }
            assertThat(server.awaitExit(LIMIT)).isZero();
        }
    }
}
