package io.jangada.server.data;

import io.jangada.Jangada;
import io.jangada.backup.write.ArchiveMemory;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.engine.StoreDamage;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.config.DataVolume;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.storage.device.SegmentFolder;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The data of a server in its data folder. */
public final class DataOnDisk implements ServerData {
    private static final Logger LOG = LoggerFactory.getLogger(DataOnDisk.class);

    private final ServerConfig config;
    private final DataFolder folder;

    /** Creates and locks the folder. */
    public DataOnDisk(ServerConfig config) {
        this.config = config;
        this.folder = new EtcdRestore(config).find().isPresent()
                ? DataFolder.openBesideEtcd(config.dataDir())
                : DataFolder.open(config.dataDir());
    }

    @Override
    public String place() {
        return folder.path().toAbsolutePath().toString();
    }

    @Override
    public Identity identity(@Nullable PeerTls tls) throws IOException {
        checkVolume();
        new EtcdRestore(config).run();
        Identity identity = FirstStart.identity(config, folder, tls);
        if (!Files.isDirectory(folder.log())) {
            new NeededIndex(folder.path()).save(Rebuild.FROM_LEADER);
        }
        // This creates the folder of the log, so it must follow the decision whether this is the first start.
        if (config.storage().walDir() != null || Files.isDirectory(folder.log())) {
            placeSegments();
        }
        return identity;
    }

    @Override
    public long neededIndex() throws IOException {
        return new NeededIndex(folder.path()).read();
    }

    @Override
    public void saveNeededIndex(long index) {
        try {
            new NeededIndex(folder.path()).save(index);
        } catch (IOException e) {
            LOG.warn("cannot record the state of the catch-up in {}. Check the disk", place(), e);
        }
    }

    private void checkVolume() {
        long reserve = config.storage().reserveBytes();
        long bytes = DataVolume.of(config.dataDir(), config.storage().walDir()).bytes();
        if (bytes < DataVolume.neededBytes(reserve)) {
            boolean canLower = bytes >= DataVolume.neededBytes(0);
            String problem = "the file system of the data (--data-dir, --wal-dir) has only " + (bytes >> 20)
                    + " MiB, so a disk alarm might never end. With a --disk-reserve of " + reserve + " bytes, it needs "
                    + (DataVolume.neededBytes(reserve) >> 20) + " MiB. Use a larger file system"
                    + (canLower ? ", or lower the reserve to " + DataVolume.LEAST_RESERVE_BYTES : "");
            // Existing data must stay readable, and a reserve above the size is a way to rehearse the alarm.
            if (!Files.isDirectory(folder.log()) && !(canLower && reserve > bytes)) {
                throw new StartException(problem);
            }
            LOG.warn("{}", problem);
        }
    }

    private void placeSegments() {
        try {
            Path segments = SegmentFolder.place(folder.log(), config.storage().walDir());
            if (config.storage().walDir() != null) {
                LOG.info("the log is in {}", segments);
            }
        } catch (IOException e) {
            throw new StartException("cannot use the folder of the log (--data-dir, --wal-dir): " + e.getMessage(), e);
        }
    }

    @Override
    public KeyValueStore openStore(Identity identity) throws IOException {
        if (config.archive() == null) {
            ArchiveMemory.deleteChanges(config.dataDir().resolve(ServerConfig.ARCHIVE_BUFFER));
        }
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
        node.directory(folder.log()).diskReserve(config.storage().reserveBytes());
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
