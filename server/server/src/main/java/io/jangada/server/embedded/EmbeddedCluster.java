package io.jangada.server.embedded;

import io.jangada.LocalNetwork;
import io.jangada.server.Embedding;
import io.jangada.server.JangadaServer;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.StartException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The members of an embedded server: the same servers as in separate processes, but connected in this JVM. */
public final class EmbeddedCluster implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final long START_LIMIT_SECONDS = 30;

    /** The nominal port of the first member for other members. No server listens on it. */
    private static final int FIRST_PEER_PORT = 2380;

    private final List<JangadaServer> members = new ArrayList<>();

    private EmbeddedCluster() {}

    /**
     * Starts the members, and returns when all of them can execute requests.
     *
     * @param dataFolder the folder for their data; null to keep it in memory
     * @param port the port for clients of the first member, and the others use the ports after it; 0 for free ports
     * @param size the number of members
     * @throws IllegalStateException if a member cannot start. The message says why and what to do
     */
    public static EmbeddedCluster start(@Nullable Path dataFolder, int port, int size) {
        EmbeddedCluster cluster = new EmbeddedCluster();
        try {
            Embedding embedding = new Embedding(new LocalNetwork(), dataFolder == null);
            List<Readiness> ready = new ArrayList<>();
            for (int number = 0; number < size; number++) {
                Readiness events = new Readiness();
                ServerConfig config = config(dataFolder, port == 0 ? 0 : port + number, number, size);
                cluster.members.add(JangadaServer.startEmbedded(config, embedding, events));
                ready.add(events);
            }
            for (Readiness member : ready) {
                member.await(START_LIMIT_SECONDS, TimeUnit.SECONDS);
            }
            return cluster;
        } catch (StartException e) {
            cluster.close();
            throw new IllegalStateException("Cannot start the embedded server: " + e.getMessage(), e);
        } catch (Throwable e) {
            cluster.close();
            throw e;
        }
    }

    private static ServerConfig config(@Nullable Path dataFolder, int port, int number, int size) {
        Settings settings = new Settings();
        set(settings, Setting.LISTEN_CLIENT_URLS, "http://" + HOST + ":" + port);
        if (dataFolder == null) {
            set(settings, Setting.MAX_SNAPSHOTS, "1");
        } else {
            Path own = size == 1 ? dataFolder : dataFolder.resolve(name(number));
            set(settings, Setting.DATA_DIR, own.toString());
        }
        if (size > 1) {
            set(settings, Setting.NAME, name(number));
            set(settings, Setting.LISTEN_PEER_URLS, peerUrl(number));
            set(
                    settings,
                    Setting.INITIAL_CLUSTER,
                    IntStream.range(0, size)
                            .mapToObj(member -> name(member) + "=" + peerUrl(member))
                            .collect(Collectors.joining(",")));
            // Messages in a JVM take microseconds, so the first election can begin early.
            set(settings, Setting.HEARTBEAT_INTERVAL, "25");
            set(settings, Setting.ELECTION_TIMEOUT, "250");
        }
        return ConfigReader.read(null, settings, Map.of());
    }

    private static void set(Settings settings, Setting setting, String value) {
        settings.put(setting, value, "the embedded server");
    }

    private static String name(int number) {
        return "member-" + (number + 1);
    }

    private static String peerUrl(int number) {
        return "http://" + HOST + ":" + (FIRST_PEER_PORT + number);
    }

    /** Returns the URLs for clients, one for each member. */
    public List<URI> endpoints() {
        return members.stream()
                .map(member -> URI.create("http://" + HOST + ":" + member.clientPort()))
                .toList();
    }

    @Override
    public void close() {
        members.forEach(JangadaServer::stopServing);
        members.forEach(JangadaServer::close);
    }
}
