package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The members of a cluster as real servers in this JVM, with data folders and ports. None runs at first. */
final class TestServers implements AutoCloseable, ServerEvents {
    private final Path folder;
    private final int size;
    private final Map<Setting, String> shared;
    private final List<Integer> ports;
    private final Map<Integer, JangadaServer> running = new HashMap<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    TestServers(Path folder, int size, Map<Setting, String> shared) throws IOException {
        this.folder = folder;
        this.size = size;
        this.shared = shared;
        this.ports = FreePorts.take(2 * size);
    }

    void start(int... members) {
        for (int member : members) {
            start(member, Map.of());
        }
    }

    /** Starts a member with settings that replace the usual ones. */
    void start(int member, Map<Setting, String> own) {
        running.put(member, JangadaServer.start(config(member, own), this));
    }

    ServerConfig config(int member, Map<Setting, String> own) {
        Settings settings = new Settings();
        settings.put(Setting.NAME, name(member), "test");
        settings.put(Setting.REQUEST_TIMEOUT, "60000", "test");
        settings.put(Setting.DATA_DIR, folder.resolve(name(member)).toString(), "test");
        settings.put(Setting.LISTEN_CLIENT_URLS, "http://" + address(member), "test");
        settings.put(Setting.LISTEN_PEER_URLS, peerUrl(member), "test");
        String cluster = IntStream.range(0, size)
                .mapToObj(other -> name(other) + "=" + peerUrl(other))
                .collect(Collectors.joining(","));
        settings.put(Setting.INITIAL_CLUSTER, cluster, "test");
        shared.forEach((setting, value) -> settings.put(setting, value, "test"));
        own.forEach((setting, value) -> settings.put(setting, value, "test"));
        return ConfigReader.read(null, settings, Map.of());
    }

    void stop(int... members) {
        for (int member : members) {
            Objects.requireNonNull(running.remove(member)).close();
        }
    }

    Path dataOf(int member) {
        return folder.resolve(name(member));
    }

    /** Returns the host and the port for clients. */
    String address(int member) {
        return "127.0.0.1:" + ports.get(member);
    }

    ServerEndpoint endpoint(int member) {
        return ServerEndpoint.parse(address(member), Duration.ofSeconds(60));
    }

    /** Waits until this member knows the client URLs and the features of all members. */
    void awaitAnnouncements(int member) {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (endpoint(member).cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .anyMatch(known -> known.getClientURLsCount() == 0)) {
            assertThat(System.nanoTime() - deadline)
                    .as("the wait for all announcements")
                    .isNegative();
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    /** Returns a future of the first failure that has stopped a member. */
    CompletableFuture<Throwable> failure() {
        return failure;
    }

    private static String name(int member) {
        return "n" + (member + 1);
    }

    String peerUrl(int member) {
        return (shared.containsKey(Setting.PEER_CERT_FILE) ? "https" : "http") + "://127.0.0.1:"
                + ports.get(size + member);
    }

    @Override
    public void serving() {}

    @Override
    public void leader(String leader, long term) {}

    @Override
    public void removed() {}

    @Override
    public void failed(Throwable cause) {
        failure.complete(cause);
    }

    @Override
    public void close() {
        running.values().forEach(JangadaServer::close);
    }
}
