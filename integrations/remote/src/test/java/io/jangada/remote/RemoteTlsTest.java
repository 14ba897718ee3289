package io.jangada.remote;

import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.rig.Outcomes.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ReadLevel;
import io.jangada.ports.TestCertificate;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class RemoteTlsTest {
    private static final TestCertificate TRUSTED = TestCertificate.authority("A");
    private static final TestCertificate OTHER = TestCertificate.authority("B");

    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    private final Path folder;
    private final Path authority;

    RemoteTlsTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.authority = Files.writeString(folder.resolve("ca.crt"), TRUSTED.certificatePem());
    }

    private RemoteTls tls(TestCertificate signer, String host, boolean mutual) throws IOException {
        TestCertificate own = host.equals("127.0.0.1") ? signer.issue(host) : signer.issueForHost(host);
        Path certificate = Files.writeString(Files.createTempFile(folder, "", ".crt"), own.certificatePem());
        Path key = Files.writeString(Files.createTempFile(folder, "", ".key"), own.keyPem());
        return mutual
                ? RemoteTls.mutual(certificate, key, authority)
                : RemoteTls.serving(certificate, key).insecure();
    }

    private InetSocketAddress serve(RemoteTls tls) throws IOException {
        return group.serve(group.serverOf(1).tls(tls));
    }

    private String propose(InetSocketAddress server, RemoteTls tls) throws IOException {
        return group.own(clientOf(server).tls(tls).connect())
                .propose(bytes("a"))
                .join();
    }

    @Test
    void mutualTlsAcceptsOnlyClientsWithATrustedCertificate() throws Exception {
        InetSocketAddress server = serve(tls(TRUSTED, "127.0.0.1", true));
        RemoteTls untrusted = tls(OTHER, "client", true);
        assertThatThrownBy(() -> propose(server, untrusted)).hasMessageContaining("Cannot reach");
        assertThatThrownBy(() -> propose(server, RemoteTls.trusting(authority))).hasMessageContaining("Cannot reach");
        assertThatThrownBy(() -> clientOf(server).insecure().connect()).hasMessageContaining("TLS");
        assertThatThrownBy(() -> group.connect(server)).hasMessageContaining("secret");
        assertThat(propose(server, tls(TRUSTED, "client", true))).isEqualTo("1");
    }

    @Test
    void aServerThatWouldAcceptAllClientsDoesNotStart() throws Exception {
        TlsFiles files = requireNonNull(tls(TRUSTED, "127.0.0.1", true).files);
        for (RemoteTls open : List.of(
                RemoteTls.serving(files.certificates(), files.key()),
                RemoteTls.ofContext(TlsCredentials.read(files).context(), false))) {
            assertThatThrownBy(() -> serve(open)).hasMessageContainingAll("RemoteTls.mutual(", ".insecure()");
            // The clients get their certificates before the servers.
            assertThat(propose(serve(open.insecure()), tls(TRUSTED, "client", true)))
                    .isNotEmpty();
        }
    }

    @Test
    void aClientVerifiesTheAuthorityAndTheHostOfTheServer() throws Exception {
        RemoteTls client = RemoteTls.trusting(authority);
        assertThatThrownBy(() -> propose(serve(tls(OTHER, "127.0.0.1", false)), client))
                .hasMessageContaining("none of the trusted authorities");
        assertThatThrownBy(() -> propose(serve(tls(TRUSTED, "another", false)), client))
                .hasMessageContaining("subject alternative names");
        assertThatThrownBy(() -> propose(group.serve(group.serverOf(1).insecure()), client))
                .hasMessageContaining("TLS");
        assertThat(propose(serve(tls(TRUSTED, "127.0.0.1", false)), client)).isEqualTo("1");
    }

    @Test
    @Tag("long")
    void aRevokedClientLosesItsConnection() throws Exception {
        Path list = Files.write(folder.resolve("revoked.crl"), revocationList(BigInteger.ONE));
        InetSocketAddress server = group.serve(group.serverOf(1)
                .limits(ServedGroup.LIMITS.withIdleTimeout(Duration.ofSeconds(2)))
                .tls(tls(TRUSTED, "127.0.0.1", true).withRevocations(list)));
        RemoteTls own = tls(TRUSTED, "client", true);
        RemoteClient<String> client = group.own(clientOf(server).tls(own).start());
        assertThat(client.propose(bytes("a")).join()).isEqualTo("1");
        BigInteger serial =
                TlsCredentials.read(requireNonNull(own.files)).chain().get(0).getSerialNumber();
        Files.write(list, revocationList(serial));
        Stream<String> outcomes =
                Stream.generate(() -> client.read(ReadLevel.LOCAL, bytes("count"), Duration.ofSeconds(1))
                        .handle((result, failure) -> String.valueOf(failure))
                        .join());
        assertThat(outcomes.limit(1_000_000).anyMatch(outcome -> outcome.contains("Cannot reach")))
                .isTrue();
    }

    /** Returns a list with one certificate (RFC 5280, section 5). A local file needs no valid signature. */
    private static byte[] revocationList(BigInteger serial) {
        HexFormat hex = HexFormat.of();
        String algorithm = der("30", der("06", "2a8648ce3d040302"));
        String issuer =
                hex.formatHex(TRUSTED.certificate().getSubjectX500Principal().getEncoded());
        String time = der("17", hex.formatHex(bytes("260101000000Z")));
        String entries = der("30", der("30", der("02", hex.formatHex(serial.toByteArray())) + time));
        return hex.parseHex(der("30", der("30", algorithm + issuer + time + entries) + algorithm + der("03", "0000")));
    }

    private static String der(String tag, String content) {
        return "%s%02x%s".formatted(tag, content.length() / 2, content);
    }

    @Test
    void aContextCanReplaceTheFiles() throws Exception {
        TlsFiles files = requireNonNull(tls(TRUSTED, "127.0.0.1", true).files);
        RemoteTls both = RemoteTls.ofContext(TlsCredentials.read(files).context(), true);
        InetSocketAddress server = serve(both);
        assertThatThrownBy(() -> propose(server, RemoteTls.trusting(authority))).hasMessageContaining("Cannot reach");
        assertThat(propose(server, both)).isEqualTo("1");
    }

    /** Each pair of sides connects twice with the same contexts, so that the JDK would resume the first session. */
    @Test
    @Tag("long")
    void anExpiredCertificateResumesNoSession() throws Exception {
        TlsFiles lasting = requireNonNull(tls(TRUSTED, "127.0.0.1", true).files);
        InetSocketAddress withFiles = serve(tls(TRUSTED, "127.0.0.1", true));
        InetSocketAddress withContext = serve(Contexts.of(lasting));
        RemoteTls lastingClient = Contexts.of(lasting);
        // The first handshake of a process is slow.
        propose(withFiles, lastingClient);

        Instant end = Instant.now().plusSeconds(5);
        KeyedCertificate signer =
                new KeyedCertificate(TRUSTED.certificate(), TRUSTED.keys().getPrivate());
        KeyedCertificate own = signer.issue(CertificateProfile.tls(
                "short", List.of("127.0.0.1"), Set.of(Use.SERVER, Use.CLIENT), Duration.ofSeconds(5)));
        TlsFiles expiring = new TlsFiles(
                Files.writeString(folder.resolve("short.crt"), own.certificatePem()),
                Files.writeString(folder.resolve("short.key"), own.keyPem()),
                authority,
                null);
        RemoteTls expiringClient = Contexts.of(expiring);
        InetSocketAddress expiringServer = serve(Contexts.of(expiring));
        List<ThrowingCallable> connections = List.of(
                () -> propose(withFiles, expiringClient),
                () -> propose(withContext, expiringClient),
                () -> propose(expiringServer, lastingClient));
        connections.forEach(connection -> assertThatCode(connection).doesNotThrowAnyException());
        Thread.sleep(Math.max(0, Duration.between(Instant.now(), end).toMillis()) + 100);
        connections.forEach(connection -> assertThatThrownBy(connection).hasMessageContaining("Cannot reach"));
    }

    @Test
    void unusableSettingsAreExplained() {
        Path missing = folder.resolve("missing.crt");
        assertThatThrownBy(() -> serve(RemoteTls.trusting(authority))).hasMessageContaining("needs a certificate");
        assertThatThrownBy(() -> serve(RemoteTls.serving(missing, missing).insecure()))
                .hasMessageContaining("missing.crt");
        assertThatThrownBy(RemoteTls.mutual(missing, missing, missing)::insecure)
                .hasMessageContaining("no effect");
        assertThatThrownBy(() -> propose(group.serve(1), RemoteTls.serving(missing, missing)))
                .hasMessageContaining("needs the authorities");
    }

    /** A separate class, so that the tests with files do not depend on the internal {@code TlsFiles}. */
    private static final class Contexts {
        static RemoteTls of(TlsFiles files) throws IOException {
            return RemoteTls.ofContext(TlsCredentials.read(files).context(), true);
        }
    }
}
