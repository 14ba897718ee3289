package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.server.config.Setting;
import io.jangada.transport.MemberLookup;
import io.jangada.transport.PeerTls;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts real servers that have one certificate only for servers and another only for clients. */
@Timeout(120)
class PeerClientCertificateTest {
    private static final Duration VALIDITY = Duration.ofDays(365);
    private static final String HOST = "127.0.0.1";

    private final KeyedCertificate authority =
            KeyedCertificate.selfSigned(CertificateProfile.authority("authority", VALIDITY));
    private final Path folder;
    private final Map<Setting, String> settings;

    PeerClientCertificateTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        issue("server", "member", HOST, Use.SERVER);
        issue("client", "member", HOST, Use.CLIENT);
        this.settings = Map.of(
                Setting.PEER_TRUSTED_CA_FILE, folder.resolve("ca.crt").toString(),
                Setting.PEER_CERT_FILE, folder.resolve("server.crt").toString(),
                Setting.PEER_KEY_FILE, folder.resolve("server.key").toString(),
                Setting.PEER_CLIENT_CERT_FILE, folder.resolve("client.crt").toString(),
                Setting.PEER_CLIENT_KEY_FILE, folder.resolve("client.key").toString(),
                Setting.PEER_CERT_ALLOWED_CN, "member");
    }

    @Test
    void theClientCertificateNeedsTheHostAndAnAllowedName() throws IOException {
        issue("application", "application", HOST, Use.CLIENT);
        issue("elsewhere", "member", "elsewhere.example", Use.CLIENT);
        try (TestServers servers = new TestServers(folder, 2, settings)) {
            servers.start(0, 1);
            assertThat(members(servers)).isEqualTo(2);
            assertThat(lookUp(servers, "client").membership().members()).hasSize(2);
            assertThatThrownBy(() -> lookUp(servers, "application")).hasMessageContaining("--peer-cert-allowed-cn");
            assertThatThrownBy(() -> lookUp(servers, "elsewhere")).hasMessageContaining("not valid for '" + HOST);
            assertThatThrownBy(() -> lookUp(servers, "server")).hasMessageContaining("it refuses this node");
        }
    }

    @Test
    void aReplacedClientCertificateIsUsedWithoutARestart() throws IOException {
        issue("client", "member", "elsewhere.example", Use.CLIENT);
        try (TestServers servers = new TestServers(folder, 2, settings)) {
            servers.start(0, 1);
            issue("client", "member", HOST, Use.CLIENT);
            assertThat(members(servers)).isEqualTo(2);
        }
    }

    private void issue(String file, String name, String host, Use use) throws IOException {
        KeyedCertificate issued = authority.issue(CertificateProfile.tls(name, List.of(host), Set.of(use), VALIDITY));
        Files.writeString(folder.resolve(file + ".crt"), issued.certificatePem());
        Files.writeString(folder.resolve(file + ".key"), issued.keyPem());
    }

    /** Needs a leader, and so connections between the members. */
    private static int members(TestServers servers) {
        return servers.endpoint(0)
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersCount();
    }

    private MemberLookup lookUp(TestServers servers, String client) throws IOException {
        PeerTls tls = PeerTls.ofFiles(
                        folder.resolve("server.crt"), folder.resolve("server.key"), folder.resolve("ca.crt"))
                .withClientCertificate(folder.resolve(client + ".crt"), folder.resolve(client + ".key"));
        int port = URI.create(servers.peerUrl(0)).getPort();
        return MemberLookup.ask(InetSocketAddress.createUnresolved(HOST, port), HOST + ":1", tls);
    }
}
