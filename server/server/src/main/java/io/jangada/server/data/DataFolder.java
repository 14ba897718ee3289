package io.jangada.server.data;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The data folder of one server. {@code MEMBER} contains its identity, {@code raft} the log and the snapshots,
 * {@code kv} the store. The folder is locked until this object is closed.
 */
final class DataFolder implements AutoCloseable {
    /** Files in the data folders of other products, which have a flag with the same name. */
    private static final Map<String, String> OTHER_PRODUCTS = Map.of(
            "member/wal", "etcd",
            "member/snap", "etcd",
            "raft/raft.db", "Consul, Nomad or Vault",
            "version-2", "ZooKeeper");

    private static final String OWN_NAMES = "LOCK|MEMBER(\\.tmp)?|RAISING|RESTORED|raft|kv";

    private final Path path;
    private final FileChannel lockFile;

    private DataFolder(Path path, FileChannel lockFile) {
        this.path = path;
        this.lockFile = lockFile;
    }

    static DataFolder open(Path path) {
        requireNoOtherProduct(path);
        FileChannel channel = null;
        try {
            PrivateFiles.createFolders(path);
            Path lockFile = path.resolve("LOCK");
            channel = FileChannel.open(
                    lockFile,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                    PrivateFiles.fileAttributes(lockFile));
            FileLock lock = channel.tryLock();
            if (lock != null) {
                // The log reports if its files stay readable.
                PrivateFiles.restrictFolder(path, name -> name.matches(OWN_NAMES));
                return new DataFolder(path, channel);
            }
            channel.close();
        } catch (OverlappingFileLockException e) {
            closeQuietly(channel, e);
        } catch (IOException e) {
            closeQuietly(channel, e);
            throw new StartException(
                    "cannot use the data folder " + path + " (--data-dir): " + e
                            + ". Check that it is a folder and that this user may write to it",
                    e);
        }
        throw new StartException("the data folder " + path
                + " (--data-dir) is in use by another server. Stop that server, or choose another folder");
    }

    private static void requireNoOtherProduct(Path path) {
        Path database = path.resolve("member/snap/db");
        if (Files.exists(database)) {
            throw new StartException("the folder " + path + " (--data-dir) contains data of etcd, which this server"
                    + " cannot use in place. It was not changed. Choose another folder. To move the data there, run:"
                    + " jangada snapshot restore " + database + " --data-dir NEW_FOLDER, with the --name,"
                    + " --initial-cluster and --initial-cluster-token of this server. All members of a cluster need"
                    + " the same file, at best one from 'etcdctl snapshot save'");
        }
        OTHER_PRODUCTS.forEach((content, product) -> {
            // With the --wal-dir of a previous etcd, this server creates that folder itself.
            boolean own = content.equals("member/wal") && Files.exists(path.resolve(ServerConfig.IDENTITY_FILE));
            if (!own && Files.exists(path.resolve(content))) {
                throw new StartException("the folder " + path + " (--data-dir) contains data of " + product + " ("
                        + content + "), which this server cannot read. It was not changed. Choose another folder");
            }
        });
    }

    private static void closeQuietly(@Nullable FileChannel channel, Exception cause) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
        }
    }

    Path path() {
        return path;
    }

    Path log() {
        return path.resolve("raft");
    }

    /** Returns the file that exists while a recovery has forced the membership, but not raised the revision. */
    Path raisingMark() {
        return path.resolve("RAISING");
    }

    Path store() {
        return path.resolve("kv");
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
