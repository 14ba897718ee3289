package io.jangada.server.data;

import io.jangada.Jangada;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ServerConfig;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The data of a server that keeps it in memory. Each start is the first one. */
public record DataInMemory(ServerConfig config) implements ServerData {

    @Override
    public String place() {
        return "memory";
    }

    @Override
    public Identity identity(@Nullable PeerTls tls) {
        return Identity.ofFounder(config);
    }

    @Override
    public KeyValueStore openStore(Identity identity) {
        return KeyValueStore.inMemory();
    }

    @Override
    public void reportDamage(String damage) throws IOException {
        throw new IOException(damage + ". A server in memory cannot be repaired. Start a new one");
    }

    @Override
    public boolean canRebuild(long index) {
        return false;
    }

    @Override
    public void placeLog(Jangada<?> node) {
        node.inMemory();
    }

    @Override
    public void close() {
        // The garbage collector frees the memory.
    }
}
