package io.jangada.embedded;

import static java.util.Objects.requireNonNull;

import io.jangada.server.embedded.EmbeddedCluster;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key-value server inside this JVM, for clients of the etcd v3 API.
 *
 * <pre>{@code
 * try (EmbeddedJangada server = EmbeddedJangada.start();
 *         Client client = Client.builder().endpoints(server.endpoint()).build()) {
 *     client.getKVClient().put(key, value).get();
 * }
 * }</pre>
 *
 * <p>It listens only on 127.0.0.1. Any number of servers can run side by side. Thread-safe.
 */
public final class EmbeddedJangada implements AutoCloseable {
    private final EmbeddedCluster cluster;

    private EmbeddedJangada(EmbeddedCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Starts an empty server that keeps its data in memory and listens on a free port. It can execute requests when
     * this method returns.
     *
     * @throws IllegalStateException if the server cannot start. The message says why and what to do
     */
    public static EmbeddedJangada start() {
        return builder().start();
    }

    /** Returns a builder for a server with other options. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the URL for clients, such as {@code http://127.0.0.1:41873}; the first one if there are several members.
     */
    public URI endpoint() {
        return endpoints().get(0);
    }

    /** Returns the URL of each member. */
    public List<URI> endpoints() {
        return cluster.endpoints();
    }

    /**
     * Stops the server, and frees its port, threads and files. Calls in progress get two seconds to end; watches and
     * other streams end at once. Further calls of this method have no effect.
     */
    @Override
    public void close() {
        cluster.close();
    }

    /** The options of a server. Not thread-safe. */
    public static final class Builder {
        private static final int MAX_PORT = 65_535;
        private static final int MAX_MEMBERS = 9;

        private @Nullable Path dataFolder;
        private int port;
        private int members = 1;

        private Builder() {}

        /**
         * Keeps the data in this folder, so that the next server with the same folder continues with it. The folder is
         * created if it does not exist. The default is to keep the data in memory.
         */
        public Builder dataFolder(Path folder) {
            dataFolder = requireNonNull(folder, "folder");
            return this;
        }

        /**
         * Sets the port for clients. The default, 0, chooses a free port. With several members, the others use the
         * ports after it.
         */
        public Builder port(int number) {
            if (number < 0 || number > MAX_PORT) {
                throw new IllegalArgumentException(
                        "The port is " + number + "; it must be from 1 to " + MAX_PORT + ", or 0 for a free port");
            }
            port = number;
            return this;
        }

        /** Sets the number of members, from 1 to 9. The default is 1. */
        public Builder members(int number) {
            if (number < 1 || number > MAX_MEMBERS) {
                throw new IllegalArgumentException(
                        "The number of members is " + number + "; it must be from 1 to " + MAX_MEMBERS);
            }
            members = number;
            return this;
        }

        /**
         * Starts the server. It can execute requests when this method returns.
         *
         * @throws IllegalStateException if the server cannot start. The message says why and what to do
         */
        public EmbeddedJangada start() {
            return new EmbeddedJangada(EmbeddedCluster.start(dataFolder, port, members));
        }
    }
}
