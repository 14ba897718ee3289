package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.ports.FreePorts;
import io.jangada.server.JangadaServer;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.transport.MemberLookup;
import io.jangada.transport.PeerTls;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertsCommandTest {
    private final Path folder;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    CertsCommandTest(@TempDir Path parent) {
        this.folder = parent.resolve("certs");
    }

    private int certs(String... arguments) {
        List<String> all = new ArrayList<>(List.of("certs"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--dir", folder.toString()));
        return run(all.toArray(String[]::new));
    }

    private int run(String... arguments) {
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }

    private TlsCredentials read(String name) throws IOException {
        return TlsCredentials.read(new TlsFiles(
                folder.resolve(name + ".crt"), folder.resolve(name + ".key"), folder.resolve("ca.crt"), null));
    }

    @Test
    void membersAcceptTheCertificatesOfEachOther() throws Exception {
        assertThat(certs("init")).isZero();
        assertThat(certs("add", "n1", "--host", "n1.example.org,10.0.0.1", "--host", "::1"))
                .isZero();
        assertThat(certs("add", "n2", "--host", "n2.example.org")).isZero();
        X509Certificate first = read("n1").chain().get(0);
        read("n2").trustManager().orElseThrow().checkServerTrusted(new X509Certificate[] {first}, "UNKNOWN");
        read("n2").trustManager().orElseThrow().checkClientTrusted(new X509Certificate[] {first}, "UNKNOWN");
        assertThat(first.getSubjectAlternativeNames().stream().map(name -> String.valueOf(name.get(1))))
                .containsExactly("n1.example.org", "10.0.0.1", "0:0:0:0:0:0:0:1", "jangada:member:n1");
        assertThat(out.toString()).contains("--peer-cert-file " + folder.resolve("n1.crt"));
    }

    @Test
    void serversUseTheCertificatesForTheirConnections() throws Exception {
        certs("init");
        for (String name : List.of("n1", "n2", "n3")) {
            certs("add", name, "--host", "127.0.0.1");
        }
        try (TestCluster cluster = new TestCluster(folder.resolveSibling("data"), 3, folder)) {
            for (int server = 0; server < 3; server++) {
                assertThat(run("put", "key", "value" + server, "--endpoints", cluster.endpoint(server)))
                        .isZero();
            }
            assertThat(run("member", "list", "-w", "json", "--endpoints", cluster.endpoint(0)))
                    .isZero();
            assertThat(out.toString())
                    .contains("\"peerURLs\":[\"" + cluster.peerUrl(2) + "\"]")
                    .contains("https://127.0.0.1");
        }
    }

    /** The server runs on the loopback address instead of the one in its settings. */
    @Test
    void theSetUpInTheErrorAboutOpenPortsWorks() throws Exception {
        List<Integer> ports = FreePorts.take(2);
        Map<Setting, String> flags = new HashMap<>(Map.of(
                Setting.NAME, "n1",
                Setting.LISTEN_CLIENT_URLS, "http://192.0.2.1:" + ports.get(0),
                Setting.LISTEN_PEER_URLS, "http://192.0.2.1:" + ports.get(1),
                Setting.INITIAL_CLUSTER, "n1=http://192.0.2.1:" + ports.get(1)));
        flags.put(Setting.DATA_DIR, folder.resolveSibling("data").toString());
        Stream<String> given = flags.keySet().stream().map(setting -> setting.flag() + "=" + flags.get(setting));
        assertThat(run(Stream.concat(Stream.of("server"), given).toArray(String[]::new)))
                .isEqualTo(2);
        String advice = err.toString();
        assertThat(advice).contains("set --insecure");
        List<String> get = List.of("get", "key", "--timeout=60000", "--endpoints=https://127.0.0.1:" + ports.get(0));
        List<String> credentials = List.of();
        for (String line : advice.lines().filter(text -> text.startsWith(" ")).toList()) {
            List<String> words = Stream.of(line.strip().split(" "))
                    .map(word -> word.matches("certs/.*|.*\\.secret") ? folder.resolveSibling(word) + "" : word)
                    .toList();
            String[] arguments =
                    words.stream().skip(line.contains(" certs ") ? 2 : 1).toArray(String[]::new);
            if (words.get(0).equals("jangada")) {
                assertThat(line.contains(" certs ") ? certs(arguments) : run(arguments))
                        .isZero();
            } else if (words.get(0).equals("--cacert")) {
                credentials = words;
            } else {
                for (int i = 0; i < words.size(); i += 2) {
                    flags.put(Setting.ofKey(words.get(i).substring(2)).orElseThrow(), words.get(i + 1));
                }
            }
        }
        assertThat(config(flags, "192.0.2.1").listenClientUrls()).allMatch(HttpUrl::secure);
        CountDownLatch ready = new CountDownLatch(1);
        JangadaServer server = JangadaServer.start(config(flags, "127.0.0.1"), new TestCluster.Ready(ready));
        try (server) {
            assertThat(ready.await(1, TimeUnit.MINUTES)).isTrue();
            assertThat(run(Stream.concat(get.stream(), credentials.stream()).toArray(String[]::new)))
                    .isZero();
            Stream<String> stranger =
                    Stream.concat(get.stream(), credentials.stream().limit(2));
            assertThat(run(stranger.toArray(String[]::new))).isNotZero();
            InetSocketAddress peer = InetSocketAddress.createUnresolved("127.0.0.1", ports.get(1));
            assertThatThrownBy(() -> MemberLookup.ask(peer, "127.0.0.1:1", PeerTls.withoutAuthentication()))
                    .hasMessageContaining("does not prove a secret");
        }
    }

    private static ServerConfig config(Map<Setting, String> flags, String host) {
        Settings settings = new Settings();
        flags.forEach((setting, value) -> settings.put(setting, value.replace("192.0.2.1", host), "test"));
        return ConfigReader.read(null, settings, Map.of());
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void onlyTheOwnerCanReadAKey() throws Exception {
        certs("init");
        assertThat(Files.getPosixFilePermissions(folder.resolve("ca.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aCertificateIsRenewedAndAnAuthorityIsNotReplaced() throws Exception {
        certs("init");
        certs("add", "app", "--client");
        X509Certificate before = read("app").chain().get(0);
        assertThat(before.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
        assertThat(certs("add", "app", "--client", "--days", "2")).isZero();
        assertThat(read("app").chain().get(0)).isNotEqualTo(before);
        assertThat(certs("init")).isEqualTo(1);
        assertThat(err.toString()).contains("ca.key already exists");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            add n1                                | 2 | Add --host HOST
            add n1 --host https://10.0.0.1:2380   | 2 | is not a host name
            add ca --host a                       | 2 | but not 'ca'
            add ../n1 --host a                    | 2 | cannot be the name
            add n1 --host a --days 0              | 2 | --days 0
            add n1 --host a                       | 1 | jangada certs init
            """)
    void errorsNameTheSolution(String arguments, int code, String solution) {
        assertThat(certs(arguments.split(" ", -1))).isEqualTo(code);
        assertThat(err.toString()).contains(solution);
    }
}
