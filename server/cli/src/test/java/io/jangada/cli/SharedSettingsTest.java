package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.Setting;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows an operator who checks a configuration, adds a member, and asks one address for the status. */
@Timeout(300)
class SharedSettingsTest {
    private final Path folder;
    private String output = "";

    SharedSettingsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aNewMemberGetsTheSettingsOfItsClusterAndOneAddressShowsItsProblems() throws Exception {
        Map<Setting, String> shared = Map.of(
                Setting.CORS, "https://a.example",
                Setting.INSECURE, "true",
                Setting.QUOTA_BACKEND_BYTES, "4000000000",
                Setting.WAL_DIR, folder.resolve("n1-log").toString());
        try (TestCluster cluster = new TestCluster(folder, 1, null, shared)) {
            String first = "--endpoints=" + cluster.endpoint(0);
            List<Integer> ports = FreePorts.take(2);
            cluster.awaitClientUrls();
            String peer = "--peer-url=http://127.0.0.1:" + ports.get(0);
            assertThat(run("member", "add", first, "n2", "--learner", peer)).isZero();
            assertThat(output).contains("n2-log", "quota-backend-bytes: 4000000000");
            assertThat(output).doesNotContain("insecure");
            Path file = Files.write(
                    folder.resolve("n2.yaml"),
                    output.lines().filter(line -> line.matches("  [a-z-]+: .*")).toList());

            String client = "127.0.0.1:" + ports.get(1);
            Map<Setting, String> own = new HashMap<>(Map.of(
                    Setting.DATA_DIR, folder.resolve("n2").toString(),
                    Setting.LISTEN_CLIENT_URLS, "http://" + client,
                    Setting.ADVERTISE_CLIENT_URLS, "unix://unreachable",
                    Setting.QUOTA_BACKEND_BYTES, "0",
                    Setting.CORS, "*"));
            assertThatThrownBy(() -> cluster.start(file, own))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("It differs from them in --cors.");
            own.remove(Setting.CORS);
            cluster.start(file, own);
            cluster.awaitClientUrls();
            assertThat(ServerEndpoint.parse(client, Duration.ofMinutes(1))
                            .maintenance()
                            .status(StatusRequest.getDefaultInstance())
                            .getDbSizeQuota())
                    .isEqualTo(4_000_000_000L);
            assertThat(run("status", first)).isEqualTo(ExitCode.FAILED);
            assertThat(output).contains("quota-backend-bytes differs: n1 / n2 (default)");
            awaitOutput("\\(n2\\) +n2 +learner .* none\\R", first);
            assertThat(run("status", first, "--ignore-settings")).isZero();

            cluster.stop(1);
            own.put(Setting.DISK_RESERVE, Long.toString(1L << 50));
            cluster.start(file, own);
            awaitOutput("\\(n2\\) .* alarm:NOSPACE", first);
            assertThat(run("status", first, "--ignore-settings")).isEqualTo(ExitCode.FAILED);
        }
    }

    @Test
    void aCheckUsesNoPortAndChangesNoFile() throws IOException {
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<String> lines = List.of(
                    "listen-client-urls: http://127.0.0.1:" + busy.getLocalPort(),
                    "data-dir: " + folder.resolve("data"),
                    "log-outputs: " + folder.resolve("log"),
                    "backup-url: file:" + folder.resolve("archive"),
                    "initial-cluster-token: a-token");
            Path file = Files.write(folder.resolve("a.yaml"), lines);
            assertThat(run("server", "--check", "--config=" + file, "--cors=*", "--backup-retention=0"))
                    .isZero();
            assertThat(output)
                    .contains("cors: '*'  # flag --cors", "# election-timeout: 500", lines.get(0))
                    .doesNotContain("a-token");
            assertThat(folder.toFile().list()).containsExactly("a.yaml");

            Files.writeString(file, output);
            assertThat(run("server", "--check", "--insecure")).isZero();
            assertThat(output).doesNotContainPattern("(?m)^insecure");
            for (String open : List.of("--listen-client-urls", "--listen-peer-urls")) {
                assertThat(run("server", "--check", "--insecure", open + "=http://0.0.0.0:2400"))
                        .isZero();
                assertThat(output).containsPattern("(?m)^insecure: true");
            }
            assertThat(run("server", "--check", "--config=" + file)).as(output).isZero();
            assertThat(run("server", "--check", "--config=" + file, "--log-level=loud"))
                    .isEqualTo(ExitCode.USAGE);
            String token = "--auth-token=jwt,sign-method=HS256,priv-key=" + folder.resolve("missing");
            assertThat(run("server", "--check", "--config=" + file, token)).isEqualTo(ExitCode.CANNOT_START);
            assertThat(output).contains("missing");
        }
    }

    /** On a busy machine, a report can be late. */
    private void awaitOutput(String pattern, String endpoints) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        do {
            assertThat(System.nanoTime() - deadline).as(output).isNegative();
            LockSupport.parkNanos(10_000_000);
            run("status", endpoints);
        } while (!Pattern.compile(pattern).matcher(output).find());
    }

    private int run(String... arguments) {
        TestTerminal terminal = new TestTerminal();
        int code = terminal.run(arguments);
        output = terminal.out + terminal.err.toString();
        return code;
    }
}
