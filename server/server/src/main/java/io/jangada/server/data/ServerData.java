package io.jangada.server.data;

import io.jangada.Jangada;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.StartException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The data of one server: its identity, its store and its log. Close it after the store and the node. */
public interface ServerData extends AutoCloseable {

    /** Returns where the data is, for messages. */
    String place();

    /**
     * Returns the identity. It is determined at the first start.
     *
     * @throws StartException if it cannot be determined
     */
    Identity identity() throws IOException;

    /** Opens the store of the server with this identity. */
    KeyValueStore openStore(Identity identity) throws IOException;

    /**
     * Opens a new store if the node could not start because the store was damaged; otherwise returns null. Close the
     * damaged store first.
     */
    @Nullable
    KeyValueStore replaceDamagedStore(Identity identity, RuntimeException failure) throws IOException;

    /** Sets where the node keeps its log and its snapshots. */
    void placeLog(Jangada<?> node);

    @Override
    void close() throws IOException;
}
