package io.jangada.verify.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.jangada.ports.FreePorts;
import io.jangada.server.JangadaServer;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import io.jangada.verify.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Connects etcd's clients to ports with and without TLS, with right and wrong certificates on both sides. */
@Timeout(120)
final class CertificatesTest {
    private static final Duration DAY = Duration.ofDays(1);

    /** The time for clients that must succeed. */
    private static final int LONG_SECONDS = 60;

    /** The time for an etcdctl that would try to connect without end. */
    private static final int SHORT_SECONDS = 1;

    @TempDir
    static Path folder = Path.of("");

    /** The ports of the servers. All certificates are valid for their host unless the name says otherwise. */
    enum Port {
        PLAIN,
        TLS,
        MUTUAL_TLS,
        EXPIRED,
        WRONG_NAME,
        PEER_TLS
    }

    private static final Map<Port, Integer> PORTS = new EnumMap<>(Port.class);
    private static final List<JangadaServer> SERVERS = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        writeCertificates();
        Iterator<Integer> free = FreePorts.take(Port.values().length).iterator();
        for (Port port : Port.values()) {
            PORTS.put(port, free.next());
        }
        CountDownLatch ready = new CountDownLatch(4);
        start(ready, "server", "http://127.0.0.1:" + PORTS.get(Port.PLAIN) + "," + url(Port.TLS), Map.of());
        start(
                ready,
                "server",
                url(Port.MUTUAL_TLS),
                Map.of(
                        Setting.TRUSTED_CA_FILE, "ca.crt",
                        Setting.LISTEN_PEER_URLS, url(Port.PEER_TLS),
                        Setting.PEER_CERT_FILE, "member.crt",
                        Setting.PEER_KEY_FILE, "member.key",
                        Setting.PEER_TRUSTED_CA_FILE, "ca.crt"));
        start(ready, "expired-server", url(Port.EXPIRED), Map.of());
        start(ready, "other-server", url(Port.WRONG_NAME), Map.of());
        assertThat(ready.await(60, TimeUnit.SECONDS)).isTrue();
    }

    private static String url(Port port) {
        return "https://127.0.0.1:" + PORTS.get(port);
    }

    private static void start(CountDownLatch ready, String certificate, String urls, Map<Setting, String> more) {
        Settings settings = new Settings();
        settings.put(Setting.DATA_DIR, file("data" + SERVERS.size()).toString(), "test");
        settings.put(Setting.LISTEN_CLIENT_URLS, urls, "test");
        settings.put(Setting.LISTEN_PEER_URLS, "http://127.0.0.1:0", "test");
        settings.put(Setting.CERT_FILE, file(certificate + ".crt").toString(), "test");
        settings.put(Setting.KEY_FILE, file(certificate + ".key").toString(), "test");
        more.forEach((setting, value) -> settings.put(
                setting, value.startsWith("https") ? value : file(value).toString(), "test"));
        SERVERS.add(JangadaServer.start(ConfigReader.read(null, settings, Map.of()), new ServerEvents() {
            @Override
            public void serving() {
                ready.countDown();
            }

            @Override
            public void leader(String leader, long term) {}

            @Override
            public void removed() {}

            @Override
            public void failed(Throwable cause) {}
        }));
    }

    @AfterAll
    static void close() {
        SERVERS.forEach(JangadaServer::close);
    }

    private static void writeCertificates() throws IOException {
        KeyedCertificate authority = KeyedCertificate.selfSigned(CertificateProfile.authority("authority", DAY));
        KeyedCertificate other = KeyedCertificate.selfSigned(CertificateProfile.authority("other", DAY));
        CertificateProfile server = CertificateProfile.tls("s", List.of("127.0.0.1"), Set.of(Use.SERVER), DAY);
        CertificateProfile client = CertificateProfile.tls("c", List.of(), Set.of(Use.CLIENT), DAY);
        Instant yesterday = Instant.now().minus(DAY);
        write("ca", authority);
        write("other-ca", other);
        write("server", authority.issue(server));
        write("expired-server", authority.issue(server.withValidity(yesterday.minus(DAY), yesterday)));
        write("other-server", authority.issue(CertificateProfile.tls("s", List.of("a.org"), Set.of(Use.SERVER), DAY)));
        write(
                "member",
                authority.issue(
                        CertificateProfile.tls("m", List.of("127.0.0.1"), Set.of(Use.SERVER, Use.CLIENT), DAY)));
        write("client", authority.issue(client));
        write("expired-client", authority.issue(client.withValidity(yesterday.minus(DAY), yesterday)));
        write("other-client", other.issue(client));
    }

    private static void write(String name, KeyedCertificate certificate) throws IOException {
        Files.writeString(file(name + ".crt"), certificate.certificatePem());
        Files.writeString(file(name + ".key"), certificate.keyPem());
    }

    private static Path file(String name) {
        return folder.resolve(name);
    }

    /** The authority that a client trusts, without which it does not use TLS; its own certificate; and the result. */
    private static final String TABLE = """
            PLAIN      -        -              works
            PLAIN      ca       client         fails
            TLS        -        -              fails
            TLS        ca       -              works
            TLS        ca       client         works
            TLS        other-ca -              fails
            MUTUAL_TLS -        -              fails
            MUTUAL_TLS ca       -              fails
            MUTUAL_TLS ca       client         works
            MUTUAL_TLS ca       member         works
            MUTUAL_TLS ca       server         fails
            MUTUAL_TLS ca       expired-client fails
            MUTUAL_TLS ca       other-client   fails
            MUTUAL_TLS other-ca client         fails
            EXPIRED    ca       client         fails
            WRONG_NAME ca       client         fails
            PEER_TLS   -        -              fails
            PEER_TLS   ca       -              fails
            PEER_TLS   ca       client         fails
            PEER_TLS   ca       member         fails
            """;

    /** A row of the table. */
    record Row(
            Port port, @Nullable String trusted, @Nullable String own, boolean works) {
        String endpoint() {
            return (trusted == null ? "http" : "https") + "://127.0.0.1:" + PORTS.get(port);
        }
    }

    static Stream<Row> rows() {
        return TABLE.lines()
                .map(line -> line.split(" +"))
                .map(cells -> new Row(
                        Port.valueOf(cells[0]),
                        cells[1].equals("-") ? null : cells[1],
                        cells[2].equals("-") ? null : cells[2],
                        cells[3].equals("works")));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void jetcdNeedsTheRightCertificates(Row row) throws Exception {
        // With these settings, a failed connection ends the call.
        ClientBuilder builder =
                Client.builder().endpoints(row.endpoint()).waitForReady(false).retryMaxAttempts(0);
        if (row.trusted() != null) {
            builder.sslContext(context -> {
                context.trustManager(file(row.trusted() + ".crt").toFile());
                if (row.own() != null) {
                    context.keyManager(
                            file(row.own() + ".crt").toFile(),
                            file(row.own() + ".key").toFile());
                }
            });
        }
        try (Client jetcd = builder.build()) {
            Throwable failure = jetcd.getKVClient()
                    .get(ByteSequence.from("a", UTF_8))
                    .handle((_, cause) -> cause)
                    .get(LONG_SECONDS, TimeUnit.SECONDS);
            assertThat(failure == null)
                    .as("success; the failure is %s", failure)
                    .isEqualTo(row.works());
        }
    }

    /** All rows run at the same time, because most of them wait for a timeout. */
    @Test
    @Tag("process")
    void etcdctlNeedsTheRightCertificates() throws Exception {
        Etcdctl etcdctl = new Etcdctl(folder, List.of());
        Map<Row, Future<ChildProcess.Finished>> puts = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            rows().forEach(row -> puts.put(row, threads.submit(() -> put(etcdctl, row))));
        }
        for (var put : puts.entrySet()) {
            ChildProcess.Finished finished = put.getValue().get();
            assertThat(finished.exitCode() == 0)
                    .as("success of %s: %s", put.getKey(), finished.output())
                    .isEqualTo(put.getKey().works());
        }
    }

    private static ChildProcess.Finished put(Etcdctl etcdctl, Row row) {
        int seconds = row.works() ? LONG_SECONDS : SHORT_SECONDS;
        List<String> arguments = new ArrayList<>(
                List.of("--dial-timeout=" + seconds + "s", "--command-timeout=" + seconds + "s", "put", "a", "1"));
        if (row.trusted() != null) {
            arguments.add("--cacert=" + file(row.trusted() + ".crt"));
        }
        if (row.own() != null) {
            arguments.add("--cert=" + file(row.own() + ".crt"));
            arguments.add("--key=" + file(row.own() + ".key"));
        }
        return etcdctl.at(List.of(row.endpoint()))
                .run("", Duration.ofSeconds(2 * LONG_SECONDS), arguments.toArray(String[]::new));
    }
}
