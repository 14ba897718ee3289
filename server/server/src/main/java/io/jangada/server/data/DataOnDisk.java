package io.jangada.server.data;

import io.jangada.Jangada;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.engine.StoreDamage;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ServerConfig;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The data of a server in its data folder. */
public final class DataOnDisk implements ServerData {
    private final ServerConfig config;
    private final DataFolder folder;

    /** Creates and locks the folder. */
    public DataOnDisk(ServerConfig config) {
        this.config = config;
        this.folder = DataFolder.open(config.dataDir());
    }

    @Override
    public String place() {
        return folder.path().toAbsolutePath().toString();
    }

    @Override
    public Identity identity(@Nullable PeerTls tls) throws IOException {
        return FirstStart.identity(config, folder, tls);
    }

    @Override
    public KeyValueStore openStore(Identity identity) throws IOException {
        return new StoreRepair(folder, identity).open();
    }

    @Override
    public void reportDamage(String damage) throws IOException {
        StoreDamage.report(folder.store(), damage);
    }

    @Override
    public boolean canRebuild(long index) {
        return StoreRepair.canRebuild(folder, index);
    }

    @Override
    public void placeLog(Jangada<?> node) {
        node.directory(folder.log());
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
