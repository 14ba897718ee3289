package io.jangada.server.data;

import io.jangada.Jangada;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.config.StartException;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The data of one server: its identity, its store and its log. Close it after the store and the node. */
public interface ServerData extends AutoCloseable {

    /** Returns where the data is, for messages. */
    String place();

    /**
     * Returns the identity. It is determined at the first start.
     *
     * @param tls how this server connects to members; null without TLS
     * @throws StartException if it cannot be determined
     */
    Identity identity(@Nullable PeerTls tls) throws IOException;

    /** Returns the entry that the store must reach before it answers without a leader: see {@link Rebuild}. */
    default long neededIndex() throws IOException {
        return Rebuild.FROM_LEADER;
    }

    /** Stores the result of {@link #neededIndex} for later starts. */
    default void saveNeededIndex(long index) {}

    /** Opens the store of the server with this identity. */
    KeyValueStore openStore(Identity identity) throws IOException;

    /** Records that the store is damaged, so that {@link #openStore} replaces it. Close the store first. */
    void reportDamage(String damage) throws IOException;

    /** Returns whether the snapshots and the log are intact up to this entry. The node may be running. */
    boolean canRebuild(long index);

    /** Sets where the node keeps its log and its snapshots. */
    void placeLog(Jangada<?> node);

    @Override
    void close() throws IOException;
}
