package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.tls.TlsFolder;
import io.jangada.transport.wire.ConnectionKind;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import io.jangada.transport.x509.RevocationLists;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class PeerTlsTest {
    private static final GroupId GROUP = GroupId.FIRST;
    private static final String HOST = "127.0.0.1";
    private static final KeyedCertificate AUTHORITY = TlsFolder.authority("Peer CA");

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Map<NodeId, InetSocketAddress> addresses;
    private final Path folder;
    private final Recorder at1 = new Recorder();
    private final Recorder at2 = new Recorder();

    PeerTlsTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.addresses = Net.freeAddresses(N1, N2);
    }

    private static KeyedCertificate certificate(String name) {
        return AUTHORITY.issue(TlsFolder.peer(name, HOST));
    }

    private TlsFiles files(KeyedCertificate own, KeyedCertificate... authorities) throws IOException {
        return new TlsFolder(Files.createTempDirectory(folder, "node")).write(own, authorities);
    }

    private PeerTls tls(KeyedCertificate own, KeyedCertificate... authorities) throws IOException {
        TlsFiles files = files(own, authorities);
        return PeerTls.ofFiles(
                files.certificates(), files.key(), files.certificates().resolveSibling("ca.crt"));
    }

    private PeerTls good(String name) throws IOException {
        return tls(certificate(name), AUTHORITY);
    }

    private TcpTransport start(NodeId self, @Nullable PeerTls tls) throws IOException {
        TcpTransport transport =
                TcpTransport.start(tls == null ? Net.config(self, addresses) : Net.forTls(self, addresses), tls);
        transport.register(GROUP, self.equals(N1) ? at1 : at2);
        return transport;
    }

    private static Message heartbeat(NodeId from, NodeId to, long round) {
        return new HeartbeatRequest(from, to, 1, round, 0);
    }

    /** Starts both nodes and checks that messages arrive in both directions. */
    private void assertConnected(@Nullable PeerTls first, @Nullable PeerTls second) throws Exception {
        try (TcpTransport t1 = start(N1, first);
                TcpTransport t2 = start(N2, second)) {
            assertThat(at1.nextConnected()).isEqualTo(N2);
            assertThat(at2.nextConnected()).isEqualTo(N1);
            t1.send(GROUP, heartbeat(N1, N2, 1));
            t2.send(GROUP, heartbeat(N2, N1, 2));
            assertThat(at2.nextMessage()).isEqualTo(heartbeat(N1, N2, 1));
            assertThat(at1.nextMessage()).isEqualTo(heartbeat(N2, N1, 2));
        }
    }

    /**
     * Starts both nodes and checks that neither accepts the other, and that the logs of both contain the reason.
     *
     * @param refusal the reason in the log of node 1, which refuses a connection, and in that of node 2
     * @param rejection the reason in the log of node 1, which cannot connect
     */
    private void assertRefused(PeerTls first, @Nullable PeerTls second, String refusal, String rejection)
            throws Exception {
        try (TcpTransport t1 = start(N1, first);
                TcpTransport t2 = start(N2, second)) {
            log.awaitAny("refused a connection from", refusal);
            log.awaitAny("cannot connect to node 1", refusal);
            log.awaitAny("cannot connect to node 2", rejection);
            assertThat(t1.stats().connectionsOpened()).isZero();
            assertThat(t2.stats().connectionsOpened()).isZero();
            assertThat(t1.stats().connectionsAccepted()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesOfAllSizesArriveInOrder(boolean epoll) throws Exception {
        boolean available = epoll && NetThreads.epollAvailable();
        try (TcpTransport t1 = TcpTransport.start(Net.forTls(N1, addresses), good("n1"), available);
                TcpTransport t2 = TcpTransport.start(Net.forTls(N2, addresses), good("n2"), available)) {
            t1.register(GROUP, at1);
            t2.register(GROUP, at2);
            at1.nextConnected();
            at2.nextConnected();
            // Nodes drop messages if too many wait to be sent.
            int atOnce = 250;
            for (int first = 0; first < 5_000; first += atOnce) {
                for (int i = first; i < first + atOnce; i++) {
                    t1.send(GROUP, append(i));
                }
                for (int i = first; i < first + atOnce; i++) {
                    assertThat(at2.nextMessage()).isEqualTo(append(i));
                }
            }
            t2.send(GROUP, heartbeat(N2, N1, 5));
            assertThat(at1.nextMessage()).isEqualTo(heartbeat(N2, N1, 5));
            assertThat(t1.stats().dropped()).isZero();
            assertThat(t2.stats().receivedBytes()).isEqualTo(t1.stats().sentBytes());
        }
    }

    private static Message append(int round) {
        byte[] payload = new byte[round % 500 == 0 ? 500_000 : round % 3_000];
        return new AppendRequest(N1, N2, 1, round, 1, List.of(Entry.command(round + 1, 1, payload)), 0);
    }

    @Test
    void aCertificateOfAnotherAuthorityIsRefused() throws Exception {
        KeyedCertificate other = TlsFolder.authority("Other CA");
        assertRefused(
                good("n1"),
                tls(other.issue(TlsFolder.peer("n2", HOST)), AUTHORITY, other),
                "signed by 'CN=Other CA', which is none of the trusted authorities: 'CN=Peer CA'",
                "signed by 'CN=Other CA'");
    }

    @Test
    void anExpiredCertificateIsRefused() throws Exception {
        Instant now = Instant.now();
        CertificateProfile profile =
                TlsFolder.peer("n2", HOST).withValidity(now.minus(Duration.ofDays(2)), now.minusSeconds(60));
        assertRefused(good("n1"), tls(AUTHORITY.issue(profile), AUTHORITY), "has expired on", "has expired on");
    }

    @Test
    void aCertificateForAnotherHostIsRefused() throws Exception {
        assertRefused(
                good("n1"),
                tls(AUTHORITY.issue(TlsFolder.peer("n2", "n2.example.org", "127.0.0.2")), AUTHORITY),
                "not valid for '127.0.0.1', the host of node 2, but only for 'n2.example.org', '127.0.0.2'",
                "not valid for '127.0.0.1'");
    }

    @Test
    void theCertificateOfAClientIsRefused() throws Exception {
        CertificateProfile client =
                CertificateProfile.tls("app", List.of(HOST), Set.of(Use.CLIENT), Duration.ofDays(1));
        assertRefused(good("n1"), tls(AUTHORITY.issue(client), AUTHORITY), "is only for clients", "CN=app");
    }

    @Test
    void aRevokedCertificateIsRefused() throws Exception {
        KeyedCertificate revoked = certificate("n2");
        Path list = Files.writeString(folder.resolve("ca.crl"), RevocationLists.pem(AUTHORITY, revoked.certificate()));
        assertRefused(
                good("n1").withRevocations(list), tls(revoked, AUTHORITY), "has been revoked", "has been revoked");
    }

    @Test
    void aNodeInPlainTextIsRefused() throws Exception {
        assertRefused(good("n1"), null, "it does not use TLS, but this node requires it", "it does not use TLS");
        log.awaitAny("refused a connection from", "it uses TLS, but this node does not");
    }

    @Test
    void aNodeThatAcceptsPlainTextConnectsToNodesWithAndWithoutTls() throws Exception {
        assertConnected(good("n1").withPlainText(true), null);
        assertThat(log.lines()).noneMatch(line -> line.contains("TLS handshake"));
    }

    @Test
    void aNodeThatAcceptsPlainTextPrefersTls() throws Exception {
        assertConnected(good("n1").withPlainText(true), good("n2"));
    }

    @Test
    void aContextCanReplaceTheFiles() throws Exception {
        PeerTls first = PeerTls.ofContext(
                TlsCredentials.read(files(certificate("n1"), AUTHORITY)).context());
        assertConnected(first, good("n2"));
        assertThat(first.earliestExpiry()).isEmpty();
        assertThatThrownBy(() -> first.withRevocations(folder)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    @Tag("long")
    void anExpiredCertificateResumesNoSessionOfAContext() throws Exception {
        PeerTls first = PeerTls.ofContext(
                TlsCredentials.read(files(certificate("n1"), AUTHORITY)).context());
        Instant end = Instant.now().plusSeconds(10);
        KeyedCertificate expiring = AUTHORITY.issue(TlsFolder.peer("n2", HOST).withValidity(Instant.EPOCH, end));
        PeerTls second = PeerTls.ofContext(new ResumingContext(
                TlsCredentials.read(files(expiring, AUTHORITY)).context()));
        assertConnected(first, second);
        Thread.sleep(Math.max(0, Duration.between(Instant.now(), end).toMillis()) + 100);
        try (TcpTransport t1 = start(N1, first);
                TcpTransport t2 = start(N2, second)) {
            log.awaitAny("refused a connection from", "has expired on");
            assertThat(t1.stats().connectionsAccepted()).isZero();
            assertThat(t2.stats().connectionsOpened()).isZero();
        }
    }

    @Test
    void theTrustManagerOfAContextDecides() throws Exception {
        PeerTls first = PeerTls.ofContext(
                TlsCredentials.read(files(certificate("n1"), AUTHORITY)).context());
        KeyedCertificate other = TlsFolder.authority("Other CA");
        try (TcpTransport t1 = start(N1, first);
                TcpTransport t2 = start(N2, tls(other.issue(TlsFolder.peer("n2", HOST)), AUTHORITY))) {
            log.awaitAny("refused a connection from", "signed by 'CN=Other CA'");
            log.awaitAny("cannot connect to node 1", "it needs a valid certificate of this node");
            assertThat(t1.stats().connectionsAccepted()).isZero();
            assertThat(t2.stats().connectionsOpened()).isZero();
        }
    }

    /** With TLS 1.3, each further call of {@code startHandshake} sends a key update that requires an answer. */
    @Test
    void unreadAnswersToKeyUpdatesEndTheConnection() throws Exception {
        SSLContext context =
                TlsCredentials.read(files(certificate("n2"), AUTHORITY)).context();
        InetSocketAddress address = Objects.requireNonNull(addresses.get(N1));
        try (TcpTransport t1 = start(N1, good("n1"));
                SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket()) {
            socket.setReceiveBufferSize(4 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort()));
            new RawPeer(socket)
                    .send(RawPeer.greeting(ConnectionKind.MESSAGES.code(), Net.CLUSTER.value(), N2, N1))
                    .reply();
            assertThat(t1.stats().connectionsAccepted()).isOne();
            assertThatThrownBy(() -> {
                        // The answers are larger than the buffers of the operating system.
                        for (int i = 0; i < 2_000_000; i++) {
                            socket.startHandshake();
                        }
                    })
                    .isInstanceOf(IOException.class);
            log.awaitAny("connection of node 2", "key updates");
        }
    }

    @Test
    void withoutAuthenticationAnyCertificateIsAccepted() throws Exception {
        assertConnected(PeerTls.withoutAuthentication(), PeerTls.withoutAuthentication());
    }

    @Test
    void aNodeWithoutAuthenticationCannotJoinOthers() throws Exception {
        assertRefused(good("n1"), PeerTls.withoutAuthentication(), "CN=jangada", "CN=jangada");
    }

    @Test
    void aCertificateOfOneMemberIsNotValidForAnotherOneOnTheSameHost() throws Exception {
        PeerTls third =
                tls(AUTHORITY.issue(TlsFolder.peer("n3", HOST).withUris(List.of("jangada:member:3"))), AUTHORITY);
        assertRefused(good("n1"), third, "belongs to 3 (jangada:member:), not to node 2", "belongs to 3");
    }

    private MemberInfo member(String name, NodeId node) {
        return MemberInfo.at(name + " " + AddressText.of(addresses.getOrDefault(node, Net.at(1))));
    }

    /** A member that was just added has no name in the membership. */
    @ParameterizedTest
    @ValueSource(strings = {"second", ""})
    void aCertificateCanContainTheNameOfTheMember(String known) throws Exception {
        Membership members = Membership.ofVoters(Map.of(
                N1, member("first", N1),
                N2, member(known, N2)));
        PeerTls first = good("n1").withMemberNames(text -> text.substring(0, text.indexOf(' ')));
        PeerTls second =
                tls(AUTHORITY.issue(TlsFolder.peer("n2", HOST).withUris(List.of("jangada:member:second"))), AUTHORITY);
        AddressReader reader = text -> AddressText.parse(text.substring(text.indexOf(' ') + 1));
        try (TcpTransport t1 =
                TcpTransport.start(Net.forTls(N1, Map.of(N1, addresses.get(N1))).withAddresses(reader), first)) {
            t1.register(GROUP, at1);
            t1.members(GROUP, members);
            try (TcpTransport t2 = start(N2, second)) {
                at1.nextConnected();
                at2.nextConnected();
                assertThat(t2.stats().connectFailures()).isZero();
            }
        }
    }

    @Test
    void theExpiryIsKnownAfterTheStart() throws Exception {
        KeyedCertificate own = certificate("n1");
        PeerTls tls = tls(own, AUTHORITY);
        assertThat(tls.earliestExpiry()).isEmpty();
        try (TcpTransport started = start(N1, tls.withPlainText(true))) {
            assertThat(started.localAddress()).isNotNull();
            assertThat(tls.earliestExpiry()).isPresent();
        }
    }

    @Test
    void anUnusableFileFailsTheStart() throws Exception {
        PeerTls tls = PeerTls.ofFiles(folder.resolve("a.crt"), folder.resolve("a.key"), folder.resolve("ca.crt"));
        assertThatThrownBy(() -> start(N1, tls)).isInstanceOf(IOException.class).hasMessageContaining("a.crt");
    }
}
