package io.jangada.server;

import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A cluster of three real servers in this JVM, which a test starts one by one. */
final class ThreeServers implements AutoCloseable {
    private final Path folder;
    private final List<Integer> ports;
    private final List<JangadaServer> servers = new ArrayList<>();

    ThreeServers(Path folder) throws IOException {
        this.folder = folder;
        this.ports = FreePorts.take(6);
    }

    ServerEndpoint endpoint(int server) {
        return ServerEndpoint.parse("127.0.0.1:" + ports.get(server), Duration.ofSeconds(60));
    }

    private String peerUrl(int server) {
        return "http://127.0.0.1:" + ports.get(3 + server);
    }

    JangadaServer start(int server) {
        String name = "n" + (server + 1);
        Settings settings = new Settings();
        settings.put(Setting.NAME, name, "test");
        settings.put(Setting.REQUEST_TIMEOUT, "60000", "test");
        settings.put(Setting.DATA_DIR, folder.resolve(name).toString(), "test");
        settings.put(Setting.LISTEN_CLIENT_URLS, "http://127.0.0.1:" + ports.get(server), "test");
        settings.put(Setting.LISTEN_PEER_URLS, peerUrl(server), "test");
        settings.put(Setting.INITIAL_CLUSTER, "n1=" + peerUrl(0) + ",n2=" + peerUrl(1) + ",n3=" + peerUrl(2), "test");
        JangadaServer started = JangadaServer.start(ConfigReader.read(null, settings, Map.of()), new IgnoredEvents());
        servers.add(started);
        return started;
    }

    @Override
    public void close() {
        servers.forEach(JangadaServer::close);
    }
}
