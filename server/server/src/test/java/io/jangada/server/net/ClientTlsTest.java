package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.ClientPort;
import io.jangada.server.TestMember;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.ServerTrust;
import io.jangada.server.config.AllowedNames;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.TlsSettings;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongPredicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the client port through real sockets with TLS. */
class ClientTlsTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final KeyedCertificate authority =
            KeyedCertificate.selfSigned(CertificateProfile.authority("authority", DAY));
    private final TestMember member = new TestMember(0, NodeId.of(1));
    private final Path folder;

    ClientTlsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static CertificateProfile profile(Use use) {
        return CertificateProfile.tls("n1", List.of("127.0.0.1"), Set.of(use), DAY);
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private TlsFiles write(String name, KeyedCertificate certificate) throws IOException {
        return new TlsFiles(
                write(name + ".crt", certificate.certificatePem()),
                write(name + ".key", certificate.keyPem()),
                null,
                null);
    }

    /** Writes the files and opens a port on which a server certificate for 127.0.0.1 is used. */
    private ClientPort open(boolean checksClients, List<String> versions) throws IOException {
        return open(profile(Use.SERVER), checksClients, versions);
    }

    private ClientPort open(CertificateProfile own, boolean checksClients, List<String> versions) throws IOException {
        Path authorities = write("ca.crt", authority.certificatePem());
        TlsFiles server = write("server", authority.issue(own));
        return ClientPort.open(
                member.backend(),
                new ClientListeners(
                        List.of(new HttpUrl(true, "127.0.0.1", 0)),
                        List.of(),
                        List.of(),
                        ClientListeners.MAX_STREAMS,
                        true),
                new TlsSettings(
                        server.certificates(),
                        server.key(),
                        checksClients ? authorities : null,
                        null,
                        checksClients,
                        false,
                        List.of(),
                        versions,
                        AllowedNames.ANY),
                null,
                activity -> null);
    }

    private ClientPort open(boolean checksClients) throws IOException {
        return open(checksClients, List.of("TLSv1.2", "TLSv1.3"));
    }

    private static long count(ClientPort port, ServerTrust trust) {
        return ServerEndpoint.parse("https://127.0.0.1:" + port.number(), trust, Duration.ofSeconds(60))
                .kv()
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setSerializable(true)
                        .build())
                .getCount();
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void anIncompleteRecordIsCharged() throws Exception {
        try (ClientPort port = open(false)) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.number())) {
                socket.getOutputStream().write(Arrays.copyOf(new byte[] {0x16, 3, 3, 0x40, 0}, 16_000));
                awaitCharge(bytes -> bytes >= Account.CONNECTION_BYTES + 16_000);
            }
            awaitCharge(bytes -> bytes == 0);
        }
    }

    private void awaitCharge(LongPredicate expected) throws Exception {
        await(() -> expected.test(member.backend().budget().usedBytes(ClientBudget.Use.LASTING)));
    }

    @Test
    void anAutomaticCertificateDoesNotDisableTheCheckOfClients() throws Exception {
        Path trusted = write("ca.crt", authority.certificatePem());
        TlsSettings settings =
                new TlsSettings(null, null, trusted, null, true, true, List.of(), List.of("TLSv1.3"), AllowedNames.ANY);
        ClientListeners urls = new ClientListeners(
                List.of(new HttpUrl(true, "127.0.0.1", 0)), List.of(), List.of(), ClientListeners.MAX_STREAMS, true);
        try (ClientPort port = ClientPort.open(member.backend(), urls, settings, null, activity -> null)) {
            ServerTrust anonymous = ServerTrust.unverified(null);
            assertThatThrownBy(() -> count(port, anonymous)).isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void aCipherSuiteOfTls13ExcludesTheOthers() throws Exception {
        String suite = "TLS_CHACHA20_POLY1305_SHA256";
        TlsSettings settings = new TlsSettings(
                null, null, null, null, false, true, List.of(suite), List.of("TLSv1.3"), AllowedNames.ANY);
        try (ClientTls tls = ClientTls.open(settings, List.of(), certificate -> null)) {
            EmbeddedChannel channel = new EmbeddedChannel();
            tls.addTo(channel.pipeline(), member.backend().budget());
            assertThat(channel.pipeline().get(SslHandler.class).engine().getEnabledCipherSuites())
                    .containsExactly(suite);
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void aRemovedAuthorityEndsOnlyItsOwnConnections() throws Exception {
        KeyedCertificate other = KeyedCertificate.selfSigned(CertificateProfile.authority("other", DAY));
        try (ClientPort port = open(true)) {
            Path trusted = write("ca.crt", authority.certificatePem() + other.certificatePem());
            try (Socket leaver = connect(port, authority, trusted);
                    Socket stayer = awaitAccepted(port, other, trusted)) {
                assertThat(answers(leaver)).isTrue();
                write("ca.crt", authority.certificatePem().replaceAll("(?m)^", "# ") + other.certificatePem());
                await(() -> !answers(leaver));
                assertThat(answers(stayer)).isTrue();
            }
        }
    }

    private Socket connect(ClientPort port, KeyedCertificate issuer, Path trusted) throws IOException {
        TlsFiles own = write("client", issuer.issue(profile(Use.CLIENT)));
        Socket socket = TlsCredentials.read(new TlsFiles(own.certificates(), own.key(), trusted, null))
                .context()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port.number());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private Socket awaitAccepted(ClientPort port, KeyedCertificate issuer, Path trusted) throws Exception {
        await(() -> {
            try (Socket socket = connect(port, issuer, trusted)) {
                return answers(socket);
            }
        });
        Socket socket = connect(port, issuer, trusted);
        assertThat(answers(socket)).isTrue();
        return socket;
    }

    /** Returns whether a request gets its response, which ends with a brace. */
    private static boolean answers(Socket socket) {
        try {
            socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            int next;
            do {
                next = socket.getInputStream().read();
            } while (next >= 0 && next != '}');
            return next >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime() - deadline).isNegative();
            Thread.sleep(50);
        }
    }

    @Test
    void grpcClientsVerifyTheServer() throws Exception {
        try (ClientPort port = open(false)) {
            assertThat(count(port, ServerTrust.of(folder.resolve("ca.crt"), null)))
                    .isZero();

            ServerTrust ofJava = ServerTrust.of(null, null);
            assertThatThrownBy(() -> count(port, ofJava))
                    .isInstanceOf(StatusRuntimeException.class)
                    .satisfies(failure ->
                            assertThat(CallProblem.neverSent(failure)).isTrue())
                    .satisfies(failure ->
                            assertThat(CallProblem.unreachable(failure)).contains("certificate"));
        }
    }

    @Test
    void clientsRefuseAnExpiredCertificateAndOneOfAnotherHost() throws Exception {
        Instant yesterday = Instant.now().minus(DAY);
        for (CertificateProfile wrong : List.of(
                profile(Use.SERVER).withValidity(yesterday.minus(DAY), yesterday),
                CertificateProfile.tls("n1", List.of("n2.example.org"), Set.of(Use.SERVER), DAY),
                profile(Use.CLIENT))) {
            try (ClientPort port = open(wrong, false, List.of("TLSv1.3"))) {
                ServerTrust trust = ServerTrust.of(folder.resolve("ca.crt"), null);
                assertThatThrownBy(() -> count(port, trust))
                        .satisfies(failure -> assertThat(CallProblem.unreachable(failure))
                                .startsWith("its certificate is not accepted: "));
            }
        }
    }

    @Test
    void clientsNeedACertificateOfTheAuthority() throws Exception {
        try (ClientPort port = open(true)) {
            Path authorities = folder.resolve("ca.crt");
            TlsFiles valid = write("client", authority.issue(profile(Use.CLIENT)));
            assertThat(count(port, ServerTrust.of(authorities, valid))).isZero();

            Instant yesterday = Instant.now().minus(DAY);
            TlsFiles expired = write(
                    "expired", authority.issue(profile(Use.CLIENT).withValidity(yesterday.minus(DAY), yesterday)));
            TlsFiles foreign = write("foreign", KeyedCertificate.selfSigned(profile(Use.CLIENT)));
            for (TlsFiles files : new @Nullable TlsFiles[] {null, expired, foreign}) {
                ServerTrust trust = ServerTrust.of(authorities, files);
                assertThatThrownBy(() -> count(port, trust))
                        .isInstanceOf(StatusRuntimeException.class)
                        .satisfies(failure ->
                                assertThat(CallProblem.unreachable(failure)).contains("certificate"));
            }
        }
    }

    private void enableUsers() throws Exception {
        for (KvRequest request : List.of(
                new AuthRequest.AddUser("root", ""),
                new AuthRequest.AddRole("root"),
                new AuthRequest.GrantRole("root", "root"),
                new AuthRequest.AddUser("guest", ""),
                new AuthRequest.Enable(AccessControl.newTokenKey()))) {
            assertThat(member.propose(AuthorizedRequest.ofServer(request))).isNotInstanceOf(KvResponse.Refused.class);
        }
    }

    @Test
    void theCommonNameOfACertificateIsAUser() throws Exception {
        enableUsers();
        try (ClientPort port = open(true)) {
            Path authorities = folder.resolve("ca.crt");
            assertThat(count(port, ServerTrust.of(authorities, certificateOf("root"))))
                    .isZero();
            for (String name : List.of("guest", "stranger")) {
                ServerTrust trust = ServerTrust.of(authorities, certificateOf(name));
                assertThatThrownBy(() -> count(port, trust)).hasMessageContaining("etcdserver: permission denied");
            }
        }
    }

    private TlsFiles certificateOf(String user) throws IOException {
        return write(user, authority.issue(CertificateProfile.tls(user, List.of(), Set.of(Use.CLIENT), DAY)));
    }

    /** Clients with HTTP/1.1 get the whole answer and the end of the TLS connection, not only of the socket. */
    @Test
    void plainHttpWorksWithEachVersion() throws Exception {
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            write("ca.crt", authority.certificatePem());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {TlsCredentials.trustOf(folder.resolve("ca.crt"))}, null);
            try (ClientPort port = open(false, List.of(version));
                    SSLSocket socket = (SSLSocket)
                            context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port.number())) {
                socket.setSoTimeout(60_000);
                request(socket, "/metrics");
                assertThat(socket.getSession().getProtocol()).isEqualTo(version);
                assertThat(read(socket))
                        .startsWith("HTTP/1.1 200 ")
                        .contains("jangada_certificate_expiry_seconds{connections=\"clients\"} ");
            }
        }
    }

    private SSLSocket connect(ClientPort port) throws Exception {
        SSLContext context = TlsCredentials.newContext(null, TlsCredentials.trustOf(folder.resolve("ca.crt")));
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
        socket.setReceiveBufferSize(4 << 10);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port.number()));
        socket.startHandshake();
        return socket;
    }

    /** With TLS 1.3, each further call of {@code startHandshake} sends a key update that requires an answer. */
    @Test
    void unreadAnswersToKeyUpdatesEndTheConnection() throws Exception {
        try (ClientPort port = open(false, List.of("TLSv1.3"));
                SSLSocket socket = connect(port)) {
            assertThatThrownBy(() -> {
                        // The answers are larger than the buffers of the operating system.
                        for (int i = 0; i < 2_000_000; i++) {
                            socket.startHandshake();
                        }
                    })
                    .isInstanceOf(IOException.class);
            assertThat(member.backend().budget().refusals(Limit.CONTROL_FRAMES)).isOne();
        }
    }

    @Test
    void aClientThatReadsTheAnswersCanUpdateItsKeysOften() throws Exception {
        try (ClientPort port = open(false, List.of("TLSv1.3"));
                SSLSocket socket = connect(port)) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            for (int i = 0; i < 300; i++) {
                socket.startHandshake();
                socket.getOutputStream()
                        .write("HEAD /version HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(in.lines().takeWhile(line -> !line.isEmpty()).toList())
                        .first(STRING)
                        .startsWith("HTTP/1.1 ");
            }
        }
    }

    @Test
    void aRenegotiationEndsTheConnection() throws Exception {
        try (ClientPort port = open(false, List.of("TLSv1.2"));
                SSLSocket socket = connect(port)) {
            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        request(socket, "/version");
                        new DataInputStream(socket.getInputStream()).readByte();
                    })
                    .isInstanceOf(IOException.class);
            assertThat(member.backend().budget().refusals(Limit.CONTROL_FRAMES)).isOne();
        }
    }

    @Test
    void sessionsAreResumed() throws Exception {
        TlsFiles own = write("client", authority.issue(profile(Use.CLIENT)));
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            for (boolean checksClients : List.of(true, false)) {
                try (ClientPort port = open(checksClients, List.of(version))) {
                    SSLContext context = contextOf(own);
                    long first = sessionCreationTime(context, port);
                    assertThat(sessionCreationTime(context, port)).as(version).isEqualTo(first);
                }
            }
        }
    }

    @Test
    void aResumedSessionKeepsItsUser() throws Exception {
        enableUsers();
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            try (ClientPort port = open(true, List.of(version))) {
                for (String user : List.of("root", "guest")) {
                    SSLContext context = contextOf(certificateOf(user));
                    long first =
                            creationTimeOf(range(context, port).sslSession().orElseThrow());
                    HttpResponse<byte[]> response = range(context, port);
                    assertThat(response.sslSession().orElseThrow().getCreationTime())
                            .isEqualTo(first);
                    assertThat(response.headers().firstValue("grpc-message").orElse(""))
                            .isEqualTo(user.equals("root") ? "" : "etcdserver: permission denied");
                    assertThat(response.body().length > 0).isEqualTo(user.equals("root"));
                }
            }
        }
    }

    /** Sends a gRPC call on a new connection. Our own client resumes no sessions. */
    private static HttpResponse<byte[]> range(SSLContext context, ClientPort port) throws Exception {
        byte[] serializableReadOfA = {0, 0, 0, 0, 5, 0x0A, 1, 'a', 0x38, 1};
        try (HttpClient client = HttpClient.newBuilder().sslContext(context).build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port.number() + "/etcdserverpb.KV/Range"))
                            .header("content-type", "application/grpc")
                            .timeout(Duration.ofMinutes(1))
                            .POST(HttpRequest.BodyPublishers.ofByteArray(serializableReadOfA))
                            .build(),
                    HttpResponse.BodyHandlers.ofByteArray());
        }
    }

    private SSLContext contextOf(TlsFiles own) throws IOException {
        return TlsCredentials.read(own).context(TlsCredentials.trustOf(folder.resolve("ca.crt")));
    }

    private static long sessionCreationTime(SSLContext context, ClientPort port) throws IOException {
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port.number())) {
            socket.setSoTimeout(60_000);
            request(socket, "/version");
            assertThat(read(socket)).startsWith("HTTP/1.1 200 ");
            return creationTimeOf(socket.getSession());
        }
    }

    /** Returns only when a new session would have a later time. */
    private static long creationTimeOf(SSLSession session) {
        while (System.currentTimeMillis() <= session.getCreationTime()) {
            Thread.onSpinWait();
        }
        return session.getCreationTime();
    }

    @Test
    void aClientWithoutTlsIsRejected() throws Exception {
        try (ClientPort port = open(false)) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.number())) {
                socket.setSoTimeout(60_000);
                request(socket, "/version");
                assertThat(read(socket)).startsWith("HTTP/1.1 400 ").contains("Use https://");
            }
        }
    }

    private static void request(Socket socket, String path) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write(("GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        out.flush();
    }

    private static String read(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
}
