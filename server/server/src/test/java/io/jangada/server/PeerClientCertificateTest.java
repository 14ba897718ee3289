package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.etcd.rpc.MemberAddRequest;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.server.config.Setting;
import io.jangada.transport.MemberLookup;
import io.jangada.transport.PeerTls;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberJoinsWithThreeSeparateCertificates(boolean sockets) throws Exception {
        assumeTrue(!sockets || Epoll.isAvailable(), "Unix sockets need epoll");
        String host = sockets ? "localhost" : HOST;
        issue("server", "member", host, Use.SERVER);
        issue("client", "member", host, Use.CLIENT);
        issue("api", "api", HOST, Use.SERVER);
        try (TestServers servers = new TestServers(folder, 2, settings)) {
            IntFunction<String> peer = at -> sockets ? "unixs://" + folder.resolve("s" + at) : servers.peerUrl(at);
            String first = "n1=" + peer.apply(0);
            servers.start(0, withClientTls(servers.address(0), peer.apply(0), first, "new"));
            servers.endpoint(0)
                    .cluster()
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs(peer.apply(1))
                            .build());
            servers.start(
                    1, withClientTls(servers.address(1), peer.apply(1), first + ",n2=" + peer.apply(1), "existing"));
            MemberListRequest list =
                    MemberListRequest.newBuilder().setLinearizable(true).build();
            while (servers.endpoint(0).cluster().memberList(list).getMembersList().stream()
                    .anyMatch(
                            member -> member.getIsLearner() || member.getName().isEmpty())) {
                Thread.sleep(50);
            }
            assertThat(servers.endpoint(1).cluster().memberList(list).getMembersList())
                    .extracting(member -> member.getPeerURLs(0))
                    .containsExactlyInAnyOrder(peer.apply(0), peer.apply(1));
        }
    }

    private Map<Setting, String> withClientTls(String address, String peerUrl, String cluster, String state) {
        return Map.of(
                Setting.LISTEN_CLIENT_URLS,
                "http://" + address + ",https://" + HOST + ":0",
                Setting.CERT_FILE,
                folder.resolve("api.crt").toString(),
                Setting.KEY_FILE,
                folder.resolve("api.key").toString(),
                Setting.TRUSTED_CA_FILE,
                folder.resolve("ca.crt").toString(),
                Setting.LISTEN_PEER_URLS,
                peerUrl,
                Setting.INITIAL_CLUSTER,
                cluster,
                Setting.INITIAL_CLUSTER_STATE,
                state);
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
