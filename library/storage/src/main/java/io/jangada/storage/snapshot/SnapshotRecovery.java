package io.jangada.storage.snapshot;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.StorageRefusedException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.file.Remedies;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.log.LogFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the snapshots in a folder after a start, deletes unfinished ones, and determines whether the log needs a
 * snapshot that is damaged or missing.
 */
public final class SnapshotRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRecovery.class);

    private final Disk disk;
    private final FolderIdentity folder;
    private final long logBase;
    private final Needed needed;
    /** The newest damaged snapshot. */
    private @Nullable CorruptSnapshotException damage;

    private String damagedSnapshot = "";
    private List<String> names = List.of();

    private @Nullable MissingSnapshot missing;
    private final List<String> damagedFiles = new ArrayList<>();

    /**
     * Creates the recovery for a folder.
     *
     * @param logBase the index before the first entry of the log; a snapshot must reach it
     * @param needed determines whether the newest snapshot is verified completely
     */
    public SnapshotRecovery(Disk disk, FolderIdentity folder, long logBase, Needed needed) {
        this.disk = disk;
        this.folder = folder;
        this.logBase = logBase;
        this.needed = needed;
    }

    /**
     * The snapshots that a start verifies completely: those that the state machine needs, and small ones. The others
     * are verified when they are read, because a start would take a second for each GiB.
     *
     * @param lastApplied the last entry whose effects the state machine has
     * @param smallBytes the maximum size of a small snapshot
     */
    public record Needed(long lastApplied, long smallBytes) {
        /** Every snapshot. */
        public static final Needed ALWAYS = new Needed(0, Long.MAX_VALUE);

        boolean includes(SnapshotMeta snapshot) {
            return snapshot.index() > lastApplied || snapshot.sizeBytes() <= smallBytes;
        }
    }

    /**
     * A snapshot that the log needs, but that is damaged or missing.
     *
     * @param refusal the exception for callers that cannot continue without it
     * @param header the description in the header of the damaged file, without size and fingerprint; null if it is
     *     unknown
     */
    public record MissingSnapshot(
            IOException refusal, @Nullable SnapshotMeta header) {}

    /** Returns the missing snapshot, or null. Call this after {@link #run}. */
    public @Nullable MissingSnapshot missing() {
        return missing;
    }

    /** Returns the names of all damaged files. Call this after {@link #run}. */
    public List<String> damagedFiles() {
        return damagedFiles;
    }

    /**
     * Returns the intact snapshots, and verifies the newest one completely if it is {@linkplain Needed needed}.
     *
     * <p>The previous process may have stopped between the rename of a snapshot and the sync of the folder. So this
     * syncs the folder, unless the log can replace such a snapshot.
     *
     * @param coveredIndex a committed entry of a log that syncs the folder before it compacts
     */
    public SnapshotCatalog run(long coveredIndex) throws IOException {
        names = disk.list();
        LogFolder.deleteIfPresent(disk, names, List.of(FileNames.SNAPSHOT_STAGED, FileNames.PART_STAGED));
        names.stream()
                .filter(SnapshotCalls::isWorkFolder)
                .forEach(name -> disk.path(name).ifPresent(FolderTree::deleteIfPossible));
        SnapshotCatalog catalog = new SnapshotCatalog();
        List<String> newestFirst = new ArrayList<>(FileNames.snapshotsIn(names));
        newestFirst.sort((one, other) -> other.compareTo(one));
        boolean verified = false;
        for (String name : newestFirst) {
            try {
                StoredSnapshot snapshot = StoredSnapshot.load(disk, folder, name);
                if (!verified && needed.includes(snapshot.meta())) {
                    snapshot.verify(disk);
                }
                verified = true;
                catalog.add(snapshot);
            } catch (CorruptSnapshotException e) {
                damagedFiles.add(e.file());
                if (damage == null) {
                    damage = e;
                    damagedSnapshot = name;
                }
                catalog.addDamaged(name);
            }
        }
        findMissing(catalog);
        if (coveredIndex < (newestFirst.isEmpty() ? 0 : FileNames.indexOf(newestFirst.get(0)))) {
            disk.sync();
        }
        return catalog;
    }

    private void findMissing(SnapshotCatalog catalog) throws IOException {
        long newest = catalog.newest().map(snapshot -> snapshot.meta().index()).orElse(0L);
        CorruptSnapshotException damaged = damage;
        if (newest < logBase) {
            missing = damaged == null ? lost(newest) : damaged(damaged, newest);
            LOG.warn(
                    inGroup("{} The node continues if its state machine has the missing entries."
                            + " Otherwise it has to be sent a snapshot by a leader"),
                    missing.refusal().getMessage());
        } else if (damaged != null) {
            LOG.warn(
                    inGroup("{}. The node continues with {}. It deletes the damaged files {} after the next snapshot"),
                    damaged.getMessage(),
                    newest == 0 ? "its complete log" : "the snapshot of entry " + newest,
                    catalog.damaged());
        }
    }

    private MissingSnapshot damaged(CorruptSnapshotException damaged, long newest) throws IOException {
        String other = newest == 0 ? "there is no other snapshot" : "the newest other snapshot ends at entry " + newest;
        IOException refusal = new CorruptSnapshotException(
                damaged,
                "The log starts after entry " + logBase + ", and " + other + ". Keep the folder, check the disk, "
                        + Remedies.replaceNode());
        return new MissingSnapshot(refusal, headerOf(damagedSnapshot));
    }

    private MissingSnapshot lost(long newest) {
        return new MissingSnapshot(
                new StorageRefusedException(
                        disk.location(),
                        "a log that starts after entry " + logBase + ", and "
                                + (newest == 0 ? "no snapshot" : "no snapshot after that of entry " + newest),
                        "a snapshot of that entry or a later one",
                        "A snapshot file is lost: " + Remedies.replaceNode()),
                null);
    }

    /** Returns the description in the header of a damaged file, or null if the header is damaged too. */
    private @Nullable SnapshotMeta headerOf(String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            SnapshotHeader header = SnapshotHeader.read(file).header();
            boolean valid = header.belongsTo(folder) && header.index() == FileNames.indexOf(name);
            return valid ? header.meta(0, 0) : null;
        } catch (SnapshotFormatException e) {
            return null;
        }
    }

    /**
     * Returns the unfinished snapshot from another node if it is newer than those in the catalog and can be continued.
     * Deletes it otherwise, and returns null.
     */
    public @Nullable IncomingSnapshot resume(SnapshotCatalog catalog, PartStore parts) throws IOException {
        if (!names.contains(FileNames.SNAPSHOT_INCOMING)) {
            LogFolder.deleteIfPresent(disk, names, List.of(FileNames.PART_INCOMING));
            return null;
        }
        long newest = catalog.newest().map(snapshot -> snapshot.meta().index()).orElse(0L);
        try {
            IncomingSnapshot incoming = IncomingSnapshot.resume(disk, folder, parts);
            if (incoming.meta().index() > newest) {
                return incoming;
            }
            incoming.close();
        } catch (IOException e) {
            // Continuing writes to the file. A full disk must not prevent the start: the other node sends it again.
            LOG.info(inGroup("deleting {} in {}: {}"), FileNames.SNAPSHOT_INCOMING, disk.location(), e.getMessage());
        }
        LogFolder.deleteIfPresent(disk, disk.list(), List.of(FileNames.SNAPSHOT_INCOMING, FileNames.PART_INCOMING));
        return null;
    }
}
