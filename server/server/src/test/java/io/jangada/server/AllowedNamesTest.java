package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.ServerTrust;
import io.jangada.server.config.Setting;
import io.jangada.transport.MemberLookup;
import io.jangada.transport.PeerTls;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connects to a real server with certificates of its authority, whose names are allowed or not. */
class AllowedNamesTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final KeyedCertificate authority =
            KeyedCertificate.selfSigned(CertificateProfile.authority("authority", DAY));
    private final Path folder;
    private final Path trusted;

    AllowedNamesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.trusted = Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CLIENT_CERT_ALLOWED_CN       | PEER_CERT_ALLOWED_CN       | other,good
            CLIENT_CERT_ALLOWED_HOSTNAME | PEER_CERT_ALLOWED_HOSTNAME | other.example,good.example
            """)
    void onlyAllowedNamesCanConnect(Setting clients, Setting peers, String names) throws IOException {
        TlsFiles good = issue("good");
        TlsFiles bad = issue("bad");
        List<Integer> ports = FreePorts.take(2);
        String clientUrl = "https://127.0.0.1:" + ports.get(0);
        String peerUrl = "https://127.0.0.1:" + ports.get(1);
        Map<Setting, String> settings = new HashMap<>(Map.of(clients, names, peers, names));
        settings.put(Setting.LISTEN_CLIENT_URLS, clientUrl);
        settings.put(Setting.LISTEN_PEER_URLS, peerUrl);
        settings.put(Setting.INITIAL_CLUSTER, "n1=" + peerUrl);
        settings.put(Setting.CERT_FILE, good.certificates().toString());
        settings.put(Setting.PEER_CERT_FILE, good.certificates().toString());
        settings.put(Setting.KEY_FILE, good.key().toString());
        settings.put(Setting.PEER_KEY_FILE, good.key().toString());
        settings.put(Setting.TRUSTED_CA_FILE, trusted.toString());
        settings.put(Setting.PEER_TRUSTED_CA_FILE, trusted.toString());
        settings.put(Setting.TLS_MAX_VERSION, "TLS1.2");
        settings.put(
                Setting.CIPHER_SUITES,
                "TLS_RSA_WITH_3DES_EDE_CBC_SHA,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305,"
                        + "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
        try (TestServers servers = new TestServers(folder, 1, settings)) {
            servers.start(0);
            assertThat(members(clientUrl, good)).isOne();
            assertThatThrownBy(() -> members(clientUrl, bad)).isInstanceOf(StatusRuntimeException.class);

            InetSocketAddress peer = InetSocketAddress.createUnresolved("127.0.0.1", ports.get(1));
            assertThat(lookUp(peer, tls(good)).membership().members()).hasSize(1);
            assertThatThrownBy(() -> lookUp(peer, tls(bad)))
                    .hasMessageContaining("none of the names in " + peers.flag());
            assertThatThrownBy(() -> lookUp(peer, tls(good).withCertificateCheck(certificate -> "unwanted")))
                    .hasMessage("unwanted");
        }
    }

    private TlsFiles issue(String name) throws IOException {
        KeyedCertificate issued = authority.issue(CertificateProfile.tls(
                name, List.of("127.0.0.1", name + ".example"), Set.of(Use.SERVER, Use.CLIENT), DAY));
        return new TlsFiles(
                Files.writeString(folder.resolve(name + ".crt"), issued.certificatePem()),
                Files.writeString(folder.resolve(name + ".key"), issued.keyPem()),
                null,
                null);
    }

    private PeerTls tls(TlsFiles own) {
        return PeerTls.ofFiles(own.certificates(), own.key(), trusted);
    }

    private static MemberLookup lookUp(InetSocketAddress peer, PeerTls tls) throws IOException {
        return MemberLookup.ask(peer, "127.0.0.1:1", tls);
    }

    private int members(String url, TlsFiles own) throws IOException {
        return ServerEndpoint.parse(url, ServerTrust.of(trusted, own), Duration.ofSeconds(60))
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersCount();
    }
}
