package io.jangada.verify.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a server and a client in the environment of a small container: without a locale and a folder for temporary
 * files, but with IPv6 and the variables of Kubernetes.
 */
@Timeout(240)
@Tag("process")
final class ContainerTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** The variables that Kubernetes sets in each pod if a service is named jangada. */
    private static final Map<String, String> SERVICE = Map.of(
            "JANGADA_SERVICE_HOST", "10.96.0.20",
            "JANGADA_SERVICE_PORT", "2379",
            "JANGADA_PORT", "tcp://10.96.0.20:2379",
            "JANGADA_PORT_2379_TCP_PROTO", "tcp");

    private final Path folder;
    private final List<Integer> ports = FreePorts.take(2);
    private final String host = hasIpv6() ? "[::1]" : "127.0.0.1";

    ContainerTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static boolean hasIpv6() {
        try {
            return Files.readString(Path.of("/proc/net/if_inet6")).contains("00000000000000000000000000000001");
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void textIsStoredUnchangedAndNoOtherFilesRemain() throws IOException {
        try (ChildProcess server = startServer()) {
            Waiting.until("the server is ready", LIMIT, () -> server.log().contains("ready to serve"), server::log);
            assertThat(client("put 'naïve/clé' 'São João'")).isEqualTo("OK\n");
            assertThat(client("get 'naïve/clé'")).isEqualTo("naïve/clé\nSão João\n");
            server.kill9();
        }
        try (Stream<Path> store = Files.list(folder.resolve("données").resolve("kv"))) {
            assertThat(store.map(file -> file.getFileName().toString())).containsExactly("db-00000001");
        }
    }

    private ChildProcess startServer() throws IOException {
        Path config =
                Files.writeString(folder.resolve("jangada.yaml"), """
                name: n1
                data-dir: données
                listen-client-urls: http://%1$s:%2$d
                listen-peer-urls: http://%1$s:%3$d
                """.formatted(host, ports.get(0), ports.get(1)));
        Map<String, String> environment = new HashMap<>(SERVICE);
        environment.put("LC_ALL", "C");
        environment.put("JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + folder.resolve("missing"));
        return ChildProcess.start(
                StartScript.command("server", "--config", config.toString()),
                folder,
                environment,
                folder.resolve("server.log"));
    }

    /** Runs the client from a shell script, so that it receives the same bytes in every locale. */
    private String client(String words) throws IOException {
        String program = String.join(" ", StartScript.command());
        Path script = Files.writeString(
                folder.resolve("client.sh"),
                "export LC_ALL=C\n'%s' %s --endpoints '%s:%d' --timeout 60000\n"
                        .formatted(program, words, host, ports.get(0)));
        ChildProcess.Finished finished = ChildProcess.run(List.of("bash", script.toString()), folder, "", LIMIT);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }
}
