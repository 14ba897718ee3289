package io.jangada.server.data;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderLock;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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

    private static final String ROOT = "root";
    /** Releases up to 0.7.0 can have left {@code RAISING} and {@code RESTORED}, which have no effect. */
    private static final String OWN_NAMES =
            "LOCK|MEMBER(\\.tmp)?|NEEDED|RAISING|RESTORED|raft|kv|backup-buffer|restoring\\.tmp";

    private final Path path;
    private final FolderLock lockFile;

    private DataFolder(Path path, FolderLock lockFile) {
        this.path = path;
        this.lockFile = lockFile;
    }

    static DataFolder open(Path path) {
        requireNoOtherProduct(path);
        return openBesideEtcd(path);
    }

    /** Opens a folder that may contain the files of etcd. */
    static DataFolder openBesideEtcd(Path path) {
        try {
            PrivateFiles.createFolders(path);
            requireAccess(path);
            FolderLock lock = FolderLock.take(path.resolve("LOCK"));
            // The log reports if its files stay readable.
            PrivateFiles.restrictFolder(path, name -> name.matches(OWN_NAMES));
            return new DataFolder(path, lock);
        } catch (FolderLock.HeldException e) {
            throw StartException.passing("the data folder " + path
                    + " (--data-dir) is in use by another server. Stop that server, or choose another folder");
        } catch (IOException e) {
            throw new StartException("cannot use the data folder " + path + " (--data-dir): " + e, e);
        }
    }

    /** A file that this user cannot see would count as missing, and its data as lost. */
    private static void requireAccess(Path folder) throws IOException {
        try {
            for (Path file : ownFiles(folder)) {
                if (!Files.isReadable(file) || (Files.isDirectory(file) && !Files.isWritable(file))) {
                    file.getFileSystem().provider().checkAccess(file, AccessMode.READ, AccessMode.WRITE);
                }
            }
        } catch (NoSuchFileException e) {
            return; // Another server uses the folder, which its lock shows.
        } catch (AccessDeniedException e) {
            if (DurableFiles.WINDOWS) {
                throw e;
            }
            String user = FileErrors.user();
            Path file = Path.of(e.getFile());
            throw new StartException("cannot use the data folder " + folder + " (--data-dir): the user " + user
                    + " lacks the permission for " + file + ", which belongs to "
                    + Files.getOwner(file).getName()
                    + ". Start as that user, or run as root: chown -R " + user + " " + folder.toAbsolutePath()
                    + " && chmod -R u+rwX " + folder.toAbsolutePath());
        }
    }

    /** Returns the files and folders of the server in its data folder. */
    private static List<Path> ownFiles(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> names = Files.newDirectoryStream(folder)) {
            for (Path top : names) {
                if (String.valueOf(top.getFileName()).matches(OWN_NAMES)) {
                    try (Stream<Path> below = Files.walk(top)) {
                        below.forEach(files::add);
                    }
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return files;
    }

    boolean belongsToRoot() throws IOException {
        return Files.getOwner(path).getName().equals(ROOT);
    }

    /** Gives the files that root has created to the owner of the folder, so that its server can still read them. */
    private void keepOwner() throws IOException {
        if (DurableFiles.WINDOWS || !System.getProperty("user.name").equals(ROOT) || belongsToRoot()) {
            return;
        }
        PosixFileAttributes folder = Files.readAttributes(path, PosixFileAttributes.class);
        for (Path file : ownFiles(path)) {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            if (view.getOwner().getName().equals(ROOT)) {
                view.setOwner(folder.owner());
                view.setGroup(folder.group());
            }
        }
    }

    /** Returns whether the folder has the identity, the log or the store of a server. */
    static boolean hasOwnData(Path path) {
        // On some file systems, MEMBER is also the name of etcd's folder.
        return Files.isRegularFile(path.resolve(ServerConfig.IDENTITY_FILE))
                || Files.exists(path.resolve("raft"))
                || Files.exists(path.resolve("kv"));
    }

    private static void requireNoOtherProduct(Path path) {
        Path database = path.resolve(ServerConfig.ETCD_DATABASE);
        if (Files.exists(database) && hasOwnData(path)) {
            throw new StartException("the folder " + path + " (--data-dir) contains data of this server, and data of"
                    + " etcd in 'member'. It was not changed. To start from a restore in 'member', move all other"
                    + " files away. To continue with the data of this server, move 'member' away");
        }
        if (Files.exists(database)) {
            throw new StartException("the folder " + path + " (--data-dir) contains data of etcd, which this server"
                    + " imports only directly after etcd's restore. It was not changed. Choose another folder."
                    + " To move the data there, run:"
                    + " jangada snapshot restore " + database + " --data-dir NEW_FOLDER, with the --name,"
                    + " --initial-cluster and --initial-cluster-token of this server. All members of a cluster need"
                    + " the same file, at best one from 'etcdctl snapshot save'");
        }
        OTHER_PRODUCTS.forEach((content, product) -> {
            // With the --wal-dir of a previous etcd, this server creates that folder itself.
            boolean own = content.equals("member/wal") && Files.isRegularFile(path.resolve(ServerConfig.IDENTITY_FILE));
            if (!own && Files.exists(path.resolve(content))) {
                throw new StartException("the folder " + path + " (--data-dir) contains data of " + product + " ("
                        + content + "), which this server cannot read. It was not changed. Choose another folder");
            }
        });
    }

    Path path() {
        return path;
    }

    Path log() {
        return path.resolve("raft");
    }

    Path store() {
        return path.resolve("kv");
    }

    @Override
    public void close() throws IOException {
        try (lockFile) {
            keepOwner();
        } catch (NoSuchFileException e) {
            return; // A failed restore has removed the folder.
        }
    }
}
