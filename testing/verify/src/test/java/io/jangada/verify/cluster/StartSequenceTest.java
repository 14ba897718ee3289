package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts a server through each command of the launcher, without a usable temporary folder. */
@Timeout(600)
@EnabledOnOs(OS.LINUX)
@Tag("release")
final class StartSequenceTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final List<Integer> ports = FreePorts.take(4);
    private final Path folder;

    StartSequenceTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void eachCommandNotifiesSystemdAndUsesTheLogSettingsAndTheClassArchive() throws IOException {
        assertThat(ChildProcess.run(StartScript.command("class-archive"), folder, "", LIMIT.multipliedBy(3))
                        .exitCode())
                .isZero();
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost store-0.peers\n");
        Files.write(
                folder.resolve("settings.yaml"),
                List.of(
                        "name: store-0",
                        "data-dir: data",
                        "log-format: json",
                        "log-outputs: lines",
                        "listen-client-urls: http://127.0.0.1:" + ports.get(0),
                        "listen-peer-urls: http://127.0.0.1:" + ports.get(1),
                        "initial-advertise-peer-urls: http://store-0.peers:" + ports.get(1)));

        check("server", "--config=settings.yaml");
        check("etcd", "--config-file=settings.yaml");
        // A pod with data starts without the API server.
        check(
                "pod",
                "--config=settings.yaml",
                "--service-account=.",
                "--timeout=500",
                "--endpoints=127.0.0.1:" + ports.get(0),
                "--founding-port=" + ports.get(2));
    }

    private void check(String... words) throws IOException {
        String socket = folder.resolve(words[0] + ".socket").toString();
        Map<String, String> environment = Map.of(
                "NOTIFY_SOCKET", socket,
                "JANGADA_MEMORY", "1g",
                "JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=/proc -Djdk.net.hosts.file=hosts",
                "KUBERNETES_SERVICE_HOST", "127.0.0.1",
                "KUBERNETES_SERVICE_PORT", ports.get(3).toString());
        Epoll.ensureAvailability();
        Socket systemd = Socket.newSocketDomainDgram();
        systemd.bind(new DomainSocketAddress(socket));
        try (ChildProcess server =
                ChildProcess.start(StartScript.command(words), folder, environment, folder.resolve("out"))) {
            Waiting.until(
                    words[0] + " notifies systemd",
                    LIMIT,
                    () -> receive(systemd).equals("READY=1"),
                    server::log);

            assertThat(Files.readAllLines(folder.resolve("lines"))).isNotEmpty().allMatch(line -> line.startsWith("{"));
            assertThat(Files.readString(Path.of("/proc/" + server.pid() + "/maps")))
                    .as(words[0])
                    .containsPattern("/classes-\\d+\\.(jsa|aot)\n")
                    .containsPattern("/classes-.*\\.lib/.*rocksdb");
        } finally {
            systemd.close();
        }
        Files.delete(folder.resolve("lines"));
    }

    private static String receive(Socket socket) {
        ByteBuffer message = ByteBuffer.allocateDirect(100);
        try {
            return StandardCharsets.UTF_8
                    .decode(message.limit(socket.read(message, 0, message.capacity())))
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
