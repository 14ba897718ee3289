package io.jangada.server.data;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.core.membership.Epochs;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Membership;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.NodeFolder;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the data folder of a member of a new cluster that starts with the state in a backup. Restore all members of
 * the new cluster from the same backup. Before it serves, the cluster starts an epoch, which raises its revision.
 *
 * <p>The log is created in a temporary subfolder, with which no server starts, and moved when it is complete. The
 * identity is written last. If anything fails, the folder is left as it was.
 */
public final class Restoration {
    private static final String LOCK = "LOCK";
    private static final String STAGING = ServerConfig.RESTORING;
    /**
     * Files that an empty data folder may contain: the lock of a stopped server, the remains of an interrupted restore,
     * and the folder that new file systems have.
     */
    private static final Set<String> IGNORED_FILES = Set.of(LOCK, STAGING, "lost+found");

    private final RestoreSource backup;
    private final ServerConfig config;
    private final Choices choices;

    /**
     * The decisions of the operator.
     *
     * @param keepsRevision whether the cluster starts no epoch, because no write is newer than the backup
     * @param hasChosenMembers whether the members were given for this restore, and not read from a configuration
     */
    public record Choices(boolean keepsRevision, boolean hasChosenMembers) {}

    private Restoration(RestoreSource backup, ServerConfig config, Choices choices) {
        this.choices = choices;
        this.backup = backup;
        this.config = config;
    }

    /**
     * The identity of the restored member and a description of the backup.
     *
     * @param warnings say if only root can read the folder, and if the backup has other members
     */
    public record Restored(Identity identity, BackupInfo info, List<String> warnings) {}

    /** Creates the configured data folder, for a cluster of the configured members that raises its revision. */
    public static Restored run(RestoreSource backup, ServerConfig config) {
        return run(backup, config, new Choices(false, true));
    }

    /**
     * Creates the configured data folder.
     *
     * @throws StartException if this is not possible; the folder is unchanged then
     */
    public static Restored run(RestoreSource backup, ServerConfig config, Choices choices) {
        check(config);
        Restoration restoration = new Restoration(backup, config, choices);
        Path path = config.dataDir();
        Path made = firstMissing(path.toAbsolutePath());
        boolean locked = Files.exists(path.resolve(LOCK));
        try {

            try (DataFolder folder = DataFolder.open(path)) {
                requireEmpty(path);
                FolderTree.delete(path.resolve(STAGING));
                return restoration.intoLocked(folder, made, locked);
            }
        } catch (IOException e) {
            throw new StartException("cannot restore the backup into " + path + ": " + e.getMessage(), e);
        }
    }

    /** Checks that the settings describe a member of a new cluster with an empty folder. */
    public static void check(ServerConfig config) {
        if (config.joins()) {
            throw new StartException("a backup can only be restored into a new cluster. Remove --initial-cluster-state"
                    + " existing; a member that joins a running cluster gets the state from its members");
        }
        try {
            if (Files.isDirectory(config.dataDir())) {
                requireEmpty(config.dataDir());
            }
        } catch (IOException e) {
            throw new StartException("cannot restore the backup into " + config.dataDir() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the outermost folder of this path that does not exist, or null. */
    private static @Nullable Path firstMissing(Path path) {
        Path missing = null;
        for (Path folder = path; folder != null && !Files.exists(folder); folder = folder.getParent()) {
            missing = folder;
        }
        return missing;
    }

    private Restored intoLocked(DataFolder folder, @Nullable Path made, boolean locked) throws IOException {
        try {
            return into(folder);
        } catch (IOException | RuntimeException | Error e) {
            try {
                undo(folder, made, locked);
            } catch (IOException undoing) {
                e.addSuppressed(undoing);
            }
            throw e;
        }
    }

    private static void requireEmpty(Path folder) throws IOException {
        try (Stream<Path> found = Files.list(folder)) {
            List<String> names = found.map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> !IGNORED_FILES.contains(name))
                    .sorted()
                    .toList();
            if (!names.isEmpty()) {
                throw new StartException("the data folder " + folder + " (--data-dir) is not empty: it has "
                        + String.join(", ", names.subList(0, Math.min(names.size(), 5)))
                        + (names.size() > 5 ? ", …" : "")
                        + ". Move the folder away, or choose a new or empty one");
            }
        }
    }

    private Restored into(DataFolder folder) throws IOException {
        Path staging = folder.path().resolve(STAGING);
        PrivateFiles.createFolder(staging);
        Path log = staging.resolve("raft");
        Identity[] identity = new Identity[1];
        BackupInfo info = backup.restore(staging, (header, content) -> {
            Identity self = identity(header);
            identity[0] = self;
            write(log, self, header, content);
        });
        List<String> warnings =
                new ArrayList<>(BackupMembers.check(info.state().members(), config, choices.hasChosenMembers()));
        DurableFiles.syncFolder(staging);
        DurableFiles.rename(log, folder.log());
        Files.delete(staging);
        backup.recordOrigin(folder.path());
        Identity self = identity[0];
        new IdentityFile(folder.path()).write(self);
        Path parent = folder.path().toAbsolutePath().getParent();
        if (parent != null) {
            DurableFiles.syncFolder(parent);
        }
        String rootOnly = "the folder belongs to root. If the server runs as another user, such as the package's, run:"
                + " chown -R jangada: " + folder.path().toAbsolutePath()
                + " (for the container image: 10001 in place of jangada:)";
        if (folder.belongsToRoot()) {
            warnings.add(rootOnly);
        }
        return new Restored(self, info, warnings);
    }

    /**
     * Returns the identity, which contains the backup's random number. So it is the same on all members, but differs
     * from clusters that were created without a backup or from another one. Members that keep the revision have another
     * state than those that raise it, so they must not form one cluster either.
     */
    private Identity identity(BackupHeader header) {
        return Identity.ofFounder(
                config,
                "restored from " + header.cluster() + " " + header.member() + " " + header.index() + " "
                        + Long.toHexString(header.number()) + (choices.keepsRevision() ? "" : " in a new epoch"));
    }

    /**
     * Writes a log that starts after a snapshot of the state. The term is at least that of the snapshot, so no earlier
     * term can elect a leader. Skipped terms make the first leader start an epoch.
     */
    private void write(Path path, Identity self, BackupHeader header, BackupWriter.Content content) throws IOException {
        long index = Math.max(1, header.index());
        long term = Math.max(1, header.term());
        LogIdentity owner = new LogIdentity(self.cluster(), self.self());
        LogBase base = new LogBase(index, term, true);
        if (choices.keepsRevision()) {
            NodeFolder.create(RealDisk.open(path), owner, base, self.initial(), content, term);
        } else {
            BackupWriter.Content compacted = out -> content.writeTo(new CompactedState(out));
            createForEpoch(RealDisk.open(path), owner, base, self.initial(), compacted);
        }
    }

    /** Creates the log of a member whose cluster starts an epoch with this state. */
    public static void createForEpoch(
            Disk disk, LogIdentity owner, LogBase base, Membership members, BackupWriter.Content state)
            throws IOException {
        NodeFolder.create(disk, owner, base, members, state, base.term() + Epochs.skippedTerms(base.term()));
    }

    private static void undo(DataFolder folder, @Nullable Path made, boolean locked) throws IOException {
        FolderTree.delete(folder.path().resolve("MEMBER"));
        FolderTree.delete(folder.path().resolve("MEMBER.tmp"));
        FolderTree.delete(folder.log());
        FolderTree.delete(folder.path().resolve(ServerConfig.ARCHIVE_BUFFER));
        FolderTree.delete(folder.path().resolve(STAGING));
        if (!locked) {
            FolderTree.delete(folder.path().resolve(LOCK));
        }
        // On Windows, a deleted file can stay in its folder until it is closed.
        folder.close();
        // Each folder is empty now, unless another restore uses it too. Then its deletion fails.
        for (Path empty = folder.path().toAbsolutePath();
                made != null && empty != null && empty.startsWith(made);
                empty = empty.getParent()) {
            Files.delete(empty);
        }
    }
}
