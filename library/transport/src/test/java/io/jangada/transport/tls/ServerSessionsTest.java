package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import io.jangada.transport.x509.RevocationLists;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects real engines in memory, and counts the checks of client certificates. A resumed session has none. */
class ServerSessionsTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final Path folder;
    private KeyedCertificate authority = authority("authority", DAY);
    private KeyedCertificate server = authority.issue(profile("server", DAY));
    private TlsCredentials credentials;
    private Instant now = Instant.now();
    private int checks;
    private final ServerSessions sessions;

    ServerSessionsTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        this.credentials = read(authority);
        this.sessions = new ServerSessions(
                () -> credentials,
                certificate -> {
                    checks++;
                    return certificate.getSubjectX500Principal().getName().equals("CN=unwanted") ? "unwanted" : null;
                },
                () -> now);
    }

    private static KeyedCertificate authority(String name, Duration validity) {
        return KeyedCertificate.selfSigned(CertificateProfile.authority(name, validity));
    }

    private static CertificateProfile profile(String name, Duration validity) {
        return CertificateProfile.tls(name, List.of(), Set.of(Use.SERVER, Use.CLIENT), validity);
    }

    private TlsCredentials read(KeyedCertificate trusted, X509Certificate... revoked) throws Exception {
        return TlsCredentials.read(new TlsFiles(
                write("server.crt", server.certificatePem()),
                write("server.key", server.keyPem()),
                write("ca.crt", trusted.certificatePem()),
                revoked.length == 0 ? null : write("ca.crl", RevocationLists.pem(trusted, revoked))));
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private static SSLContext client(KeyedCertificate... chain) {
        return TlsCredentials.newContext(
                new OwnKey(
                        chain[0].key(),
                        Stream.of(chain).map(KeyedCertificate::certificate).toList()),
                ChainTrust.any());
    }

    /** Returns the session of the server. */
    private SSLSession connect(SSLContext context, String version) throws SSLException {
        SSLEngine client = context.createSSLEngine("server", 1);
        client.setUseClientMode(true);
        client.setEnabledProtocols(new String[] {version});
        SSLEngine accepted = sessions.context().createSSLEngine();
        accepted.setUseClientMode(false);
        accepted.setNeedClientAuth(true);
        ByteBuffer toServer = ByteBuffer.allocate(64 << 10);
        ByteBuffer toClient = ByteBuffer.allocate(64 << 10);
        // Each step passes one record in each direction, and no handshake has that many.
        for (int i = 0; i < 30; i++) {
            step(client, toClient, toServer);
            step(accepted, toServer, toClient);
        }
        assertThat(accepted.getSession().getProtocol()).isEqualTo(version);
        return accepted.getSession();
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), out);
        engine.unwrap(in.flip(), ByteBuffer.allocate(32 << 10));
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    private SSLContext resumingClient(String version, KeyedCertificate... chain) throws SSLException {
        SSLContext client = client(chain);
        connect(client, version);
        int before = checks;
        assertThat(connect(client, version).getPeerCertificates()[0]).isEqualTo(chain[0].certificate());
        assertThat(checks).isEqualTo(before);
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aRevokedCertificateResumesNoSession(String version) throws Exception {
        KeyedCertificate leaver = authority.issue(profile("leaver", DAY));
        SSLContext client = resumingClient(version, leaver);
        SSLContext stayer = resumingClient(version, authority.issue(profile("stayer", DAY)));
        credentials = read(authority, leaver.certificate());
        assertThatThrownBy(() -> connect(client, version)).hasMessageContaining("has been revoked");
        connect(stayer, version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aRemovedAuthorityResumesNoSession(String version) throws Exception {
        SSLContext client = resumingClient(version, authority.issue(profile("client", DAY)));
        credentials = read(authority("other", DAY));
        assertThatThrownBy(() -> connect(client, version)).hasMessageContaining("none of the trusted authorities");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aClientSeesTheNewCertificateAfterARotation(String version) throws Exception {
        SSLContext client = resumingClient(version, authority.issue(profile("client", DAY)));
        server = authority.issue(profile("server", DAY));
        credentials = read(authority);
        assertThat(connect(client, version).getLocalCertificates()).containsExactly(server.certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aRefusedClientGetsNoSession(String version) {
        SSLContext client = client(authority.issue(profile("unwanted", DAY)));
        assertThatThrownBy(() -> connect(client, version)).hasMessageContaining("unwanted");
        assertThatThrownBy(() -> connect(client, version)).hasMessageContaining("unwanted");
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.2, client", "TLSv1.3, client", "TLSv1.3, intermediate", "TLSv1.3, authority", "TLSv1.3, server"})
    void anExpiryLeadsToANewCheck(String version, String expiring) throws Exception {
        authority = authority("authority", expiring.equals("authority") ? HOUR : DAY);
        server = authority.issue(profile("server", expiring.equals("server") ? HOUR : DAY));
        credentials = read(authority);
        KeyedCertificate intermediate = authority.issue(
                CertificateProfile.authority("intermediate", expiring.equals("intermediate") ? HOUR : DAY));
        KeyedCertificate own = intermediate.issue(profile("client", expiring.equals("client") ? HOUR : DAY));
        SSLContext client = resumingClient(version, own, intermediate);

        now = now.plus(HOUR.dividedBy(2));
        connect(client, version);
        assertThat(checks).isOne();

        now = now.plus(HOUR);
        connect(client, version);
        assertThat(checks).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void anUnusedCertificateThatHasExpiredEndsNoSession(String version) throws Exception {
        KeyedCertificate old = KeyedCertificate.selfSigned(
                CertificateProfile.authority("old", DAY).withValidity(now.minus(DAY), now.minus(HOUR)));
        resumingClient(version, authority.issue(profile("client", DAY)), old);
    }
}
