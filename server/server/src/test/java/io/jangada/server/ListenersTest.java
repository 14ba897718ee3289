package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.Member;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.Setting;
import io.jangada.server.config.StartException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts real servers with the addresses and names that installers write. */
@Timeout(120)
class ListenersTest {
    private final Path folder;

    ListenersTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void eachAddressServesOnlyItsRequests() throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.take(3);
        int grpc = ports.get(0);
        int http = ports.get(1);
        int metrics = ports.get(2);
        Map<Setting, String> settings = Map.of(
                Setting.LISTEN_CLIENT_URLS, url(grpc),
                Setting.LISTEN_CLIENT_HTTP_URLS, url(http),
                Setting.LISTEN_METRICS_URLS, url(metrics),
                Setting.MAX_CONCURRENT_STREAMS, "7");
        try (TestServers servers = new TestServers(folder, 1, settings)) {
            servers.start(0);
            assertThat(members(grpc)).hasSize(1);
            assertThat(request(tcp(grpc), "GET /health")).contains(" 404 ", "--listen-client-http-urls");
            assertThat(request(tcp(http), "POST /v3/cluster/member/list")).contains(" 200 ", "peerURLs");
            // A member serves reads a moment before it is ready.
            while (request(tcp(metrics), "GET /readyz").startsWith("HTTP/1.1 503 ")) {
                Thread.sleep(10);
            }
            for (String path : List.of("/metrics", "/health", "/livez", "/readyz")) {
                assertThat(request(tcp(metrics), "GET " + path)).startsWith("HTTP/1.1 200 ");
            }
            assertThat(request(tcp(metrics), "POST /v3/cluster/member/list")).startsWith("HTTP/1.1 404 ");
            assertThatThrownBy(() -> members(http)).isInstanceOf(StatusRuntimeException.class);
            assertThatThrownBy(() -> members(metrics)).isInstanceOf(StatusRuntimeException.class);
            assertThat(announcedStreams(grpc)).isEqualTo(7);
        }
    }

    @Test
    void theJsonApiCanBeTurnedOffWithOrWithoutTheConsole() throws IOException {
        int port = FreePorts.take(1).get(0);
        Map<Setting, String> settings =
                Map.of(Setting.LISTEN_CLIENT_URLS, url(port), Setting.ENABLE_GRPC_GATEWAY, "false");
        try (TestServers servers = new TestServers(folder, 1, settings)) {
            servers.start(0);
            assertThat(members(port)).hasSize(1);
            for (String prefix : List.of("/v3", "/v3beta", "/v3alpha")) {
                assertThat(request(tcp(port), "POST " + prefix + "/cluster/member/list"))
                        .startsWith("HTTP/1.1 404 ")
                        .contains("--enable-grpc-gateway");
            }
            for (String path : List.of("/metrics", "/health", "/version")) {
                assertThat(request(tcp(port), "GET " + path)).startsWith("HTTP/1.1 200 ");
            }
            assertThat(request(tcp(port), "GET /console/")).startsWith("HTTP/1.1 404 ");

            servers.stop(0);
            servers.start(0, Map.of(Setting.CONSOLE, "true"));
            assertThat(request(tcp(port), "GET /console/")).startsWith("HTTP/1.1 200 ");
            assertThat(request(tcp(port), "POST /v3/cluster/member/list")).startsWith("HTTP/1.1 404 ");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aUnixSocketReplacesOnlyAnUnusedOne() throws IOException {
        Path socket = folder.resolve("s:0");
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(socket);
        try (TestServers servers = new TestServers(folder, 1, Map.of(Setting.LISTEN_CLIENT_URLS, "unix://" + socket))) {
            Files.writeString(socket, "data");
            assertThatThrownBy(() -> servers.start(0)).hasMessageContaining("a file with this name exists");
            Files.delete(socket);
            try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                other.bind(address);
                assertThatThrownBy(() -> servers.start(0))
                        .isInstanceOf(StartException.class)
                        .hasMessageContaining("the socket is in use");
            }
            servers.start(0);
            assertThat(request(address, "POST /v3/cluster/member/list")).contains(" 200 ", "peerURLs");
        }
        assertThat(socket).doesNotExist();
    }

    @Test
    void aMemberWithALongNameHasSeveralPeerUrlsAndRestartsWithOtherInitialSettings() throws IOException {
        List<Integer> ports = FreePorts.take(6);
        String name = "node.".repeat(50) + "org";
        String first = url(ports.get(0));
        String second = url(ports.get(1));
        String cluster = name + "=" + first + "," + name + "=" + second + ",n2=" + url(ports.get(2));
        Map<Setting, String> own = new HashMap<>(Map.of(
                Setting.NAME,
                name,
                Setting.LISTEN_CLIENT_URLS,
                url(ports.get(3)),
                // Nothing listens at the first advertised URL, and the second one is the last of these.
                Setting.LISTEN_PEER_URLS,
                url(ports.get(4)) + "," + second,
                Setting.INITIAL_ADVERTISE_PEER_URLS,
                second + "," + first,
                Setting.INITIAL_CLUSTER,
                cluster));
        Map<Setting, String> other =
                Map.of(Setting.LISTEN_PEER_URLS, url(ports.get(2)), Setting.INITIAL_CLUSTER, cluster);
        try (TestServers one = new TestServers(folder, 1, own);
                TestServers two = new TestServers(folder, 2, other)) {
            one.start(0);
            two.start(1);
            assertThat(members(ports.get(3)))
                    .filteredOn(member -> member.getName().equals(name))
                    .flatExtracting(Member::getPeerURLsList)
                    .containsExactly(first, second);
            one.stop(0);
            own.put(Setting.INITIAL_CLUSTER, "gone=" + url(ports.get(5)));
            own.put(Setting.INITIAL_CLUSTER_TOKEN, "another");
            own.put(Setting.INITIAL_CLUSTER_STATE, "existing");
            one.start(0);
            assertThat(members(ports.get(3))).extracting(Member::getName).containsExactlyInAnyOrder(name, "n2");
        }
    }

    @Test
    void releasedVersionsCanReadTheDescriptionOfAMemberWithALongNameAndASocket() {
        MemberAddress address = new MemberAddress(
                "n".repeat(255),
                List.of(new HttpUrl("a", 1)),
                List.of(HttpUrl.parseInput("unixs:///run/a"), new HttpUrl("a", 2)));
        assertThat(MemberAddress.parse(address.text())).isEqualTo(address);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static SocketAddress tcp(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static List<Member> members(int port) {
        return ServerEndpoint.parse("127.0.0.1:" + port, Duration.ofSeconds(60))
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    private static String request(SocketAddress address, String start) throws IOException {
        String content = start.startsWith("POST") ? "{}" : "";
        try (SocketChannel channel = SocketChannel.open(address)) {
            channel.write(StandardCharsets.UTF_8.encode(start + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                    + "Content-Length: " + content.length() + "\r\n\r\n" + content));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns SETTINGS_MAX_CONCURRENT_STREAMS of the server's first frame (RFC 9113, §6.5). */
    private static int announcedStreams(int port) throws IOException {
        try (SocketChannel channel = SocketChannel.open(tcp(port))) {
            channel.write(StandardCharsets.UTF_8.encode("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
            DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            int length = in.readInt() >>> 8;
            in.skipNBytes(5);
            Map<Integer, Integer> settings = new HashMap<>();
            for (int read = 0; read < length; read += 6) {
                settings.put(in.readUnsignedShort(), in.readInt());
            }
            return settings.getOrDefault(3, -1);
        }
    }
}
