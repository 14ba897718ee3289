package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.JangadaServer;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Real servers named n1, n2, ... in this JVM, on free ports of the loopback interface. */
final class TestCluster implements AutoCloseable {
    private final List<Integer> ports;
    private final List<JangadaServer> servers = new ArrayList<>();
    private final @Nullable Path certificates;

    /** Starts the servers and waits until all of them are ready. */
    TestCluster(Path folder, int size) throws IOException, InterruptedException {
        this(folder, size, null);
    }

    /** Starts servers whose connections to each other are encrypted with certificates in a folder. */
    TestCluster(Path folder, int size, @Nullable Path certificates) throws IOException, InterruptedException {
        this(folder, size, certificates, Map.of());
    }

    TestCluster(Path folder, int size, @Nullable Path certificates, Map<Setting, String> shared)
            throws IOException, InterruptedException {
        this.certificates = certificates;
        ports = FreePorts.take(2 * size);
        String members = IntStream.range(0, size)
                .mapToObj(i -> "n" + (i + 1) + "=" + peerUrl(i))
                .collect(Collectors.joining(","));
        CountDownLatch starting = new CountDownLatch(size);
        for (int i = 0; i < size; i++) {
            Settings settings = new Settings();
            shared.forEach((setting, value) -> settings.put(setting, value, "test"));
            settings.put(Setting.NAME, "n" + (i + 1), "test");
            settings.put(Setting.DATA_DIR, folder.resolve("server-" + (i + 1)).toString(), "test");
            settings.put(Setting.LISTEN_CLIENT_URLS, "http://" + endpoint(i), "test");
            settings.put(Setting.LISTEN_PEER_URLS, peerUrl(i), "test");
            settings.put(Setting.INITIAL_CLUSTER, members, "test");
            // A busy machine must neither fail a request nor cause an election.
            settings.put(Setting.REQUEST_TIMEOUT, "60000", "test");
            settings.put(Setting.ELECTION_TIMEOUT, "1000", "test");
            if (certificates != null) {
                settings.put(Setting.PEER_CERT_FILE, certificates + "/n" + (i + 1) + ".crt", "test");
                settings.put(Setting.PEER_KEY_FILE, certificates + "/n" + (i + 1) + ".key", "test");
                settings.put(Setting.PEER_TRUSTED_CA_FILE, certificates + "/ca.crt", "test");
            }
            servers.add(JangadaServer.start(ConfigReader.read(null, settings, Map.of()), new Ready(starting)));
        }
        if (!starting.await(60, TimeUnit.SECONDS)) {
            close();
            throw new IllegalStateException("the servers are not ready after 60 s");
        }
    }

    /** Starts one more server from a file, and waits until it is ready. */
    void start(Path file, Map<Setting, String> flags) throws InterruptedException {
        Settings settings = new Settings();
        flags.forEach((setting, value) -> settings.put(setting, value, "test"));
        CountDownLatch starting = new CountDownLatch(1);
        servers.add(JangadaServer.start(ConfigReader.read(file, settings, Map.of()), new Ready(starting)));
        assertThat(starting.await(60, TimeUnit.SECONDS)).as("ready").isTrue();
    }

    /** Waits until each of the first servers knows the client URLs of all, which they announce when ready. */
    void awaitClientUrls() {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        for (int i = 0; i < ports.size() / 2; i++) {
            ServerEndpoint server = ServerEndpoint.parse(endpoint(i), Duration.ofMinutes(1));
            while (server.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                    .anyMatch(member -> member.getClientURLsCount() == 0)) {
                assertThat(System.nanoTime() - deadline)
                        .as("the wait for the client URLs")
                        .isNegative();
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    record Ready(CountDownLatch latch) implements ServerEvents {
        @Override
        public void serving() {
            latch.countDown();
        }

        @Override
        public void leader(String leader, long term) {}

        @Override
        public void removed() {}

        @Override
        public void failed(Throwable cause) {}
    }

    /** Returns the client address of a server; the first one has the number 0. */
    String endpoint(int server) {
        return "127.0.0.1:" + ports.get(2 * server);
    }

    String peerUrl(int server) {
        return (certificates == null ? "http" : "https") + "://127.0.0.1:" + ports.get(2 * server + 1);
    }

    void stop(int server) {
        servers.get(server).close();
    }

    @Override
    public void close() {
        servers.forEach(JangadaServer::close);
    }
}
