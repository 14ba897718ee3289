package io.jangada.storage.log;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.internal.GroupErrors;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.core.model.Promised;
import io.jangada.storage.StorageRefusedException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.DiskLockedException;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.file.Zeros;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.format.FolderOwner;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.segment.SegmentAllocator;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks, checks and initializes the folder of a log.
 *
 * <p>A new folder gets an empty first segment before the identity file gets its final name. So a folder with an
 * identity always has a segment, and one without an identity has no records. If a crash interrupts the initialization,
 * the next start repeats it.
 */
public final class LogFolder {
    private static final Logger LOG = LoggerFactory.getLogger(LogFolder.class);

    private LogFolder() {}

    /**
     * Locks the folder.
     *
     * @throws StorageRefusedException if the folder contains other files, is read-only or is in use; nothing was
     *     changed
     */
    public static Closeable lock(Disk disk) throws IOException {
        requireNoOtherFiles(disk);
        try {
            return disk.lock(FileNames.LOCK);
        } catch (DiskLockedException e) {
            StorageRefusedException refused = new StorageRefusedException(
                    disk.location(),
                    "a folder in use (" + e.getMessage() + ")",
                    "an unused folder",
                    "Stop that process, or give this node another folder. Two nodes cannot share one.");
            refused.initCause(e);
            throw refused;
        } catch (IOException e) {
            StorageRefusedException refused = new StorageRefusedException(
                    disk.location(),
                    "a folder in which no file can be written (" + e.getMessage() + ")",
                    "a folder to which this process may write",
                    "Mount it for writing or correct its permissions, or give this node another folder.");
            refused.initCause(e);
            throw refused;
        }
    }

    /** Removes the permissions of other users from a folder that was prepared, copied or written by an old version. */
    public static void makePrivate(Disk disk) {
        Path folder = disk.path(FileNames.IDENTITY).map(Path::getParent).orElse(null);
        if (folder != null
                && !PrivateFiles.restrictFolder(
                        folder,
                        name -> name.equals("SESSIONS")
                                || FileNames.foreignIn(List.of(name)).isEmpty())) {
            LOG.warn(
                    inGroup("other users may be able to read the log in {}. Restrict it: chmod -R go= {}"),
                    folder,
                    folder);
        }
    }

    private static void requireNoOtherFiles(Disk disk) throws IOException {
        List<String> names = disk.list();
        if (names.contains(FileNames.IDENTITY)) {
            return;
        }
        List<String> foreign = FileNames.foreignIn(names);
        if (!foreign.isEmpty()) {
            throw new StorageRefusedException(
                    disk.location(),
                    "files that do not belong to a log, such as '" + foreign.get(0) + "'",
                    "an empty folder or the folder of this node",
                    "Name another folder, or empty this one if its content is not needed.");
        }
    }

    /**
     * Returns the identity of the locked folder. Initializes the folder if it is empty, and repairs the identity file
     * if one of its copies is damaged.
     *
     * @param folderIds supplies the random id of a new folder
     * @throws StorageRefusedException if the folder belongs to another node or to another version
     */
    public static FolderIdentity open(
            Disk disk, FolderOwner owner, FolderKind kind, LongSupplier folderIds, SegmentAllocator allocator)
            throws IOException {
        List<String> names = disk.list();
        if (!names.contains(FileNames.IDENTITY)) {
            return initialize(disk, owner, kind, folderIds, allocator, names);
        }
        FolderIdentity identity = FolderIdentity.load(disk);
        if (!identity.owner().equals(owner)) {
            throw new StorageRefusedException(
                    disk.location(),
                    "the log of " + identity.owner(),
                    "the log of " + owner,
                    "Check the folder, the node id and the cluster id in the configuration of this node.");
        }
        boolean isOldCatalog = kind == FolderKind.CATALOG && identity.kind() == FolderKind.NODE;
        if (identity.kind() != kind && !isOldCatalog) {
            throw new StorageRefusedException(
                    disk.location(), identity.kind().description(), kind.description(), "Name another folder.");
        }
        deleteIfPresent(disk, names, List.of(FileNames.NEXT_SEGMENT, FileNames.IDENTITY_STAGED));
        if (identity.needsRepair() || isOldCatalog) {
            identity = new FolderIdentity(owner, identity.folderId(), kind, false);
            identity.stage(disk);
            FolderIdentity.publish(disk);
        }
        return identity;
    }

    private static FolderIdentity initialize(
            Disk disk,
            FolderOwner owner,
            FolderKind kind,
            LongSupplier folderIds,
            SegmentAllocator allocator,
            List<String> names)
            throws IOException {
        String first = FileNames.segment(1);
        for (String segment : FileNames.segmentsIn(names)) {
            if (!segment.equals(first) || hasRecords(disk, segment)) {
                throw identityLost(disk, "log segment " + segment);
            }
        }
        List<String> snapshots = FileNames.snapshotsIn(names);
        if (!snapshots.isEmpty()) {
            throw identityLost(disk, "snapshot " + snapshots.get(0));
        }
        deleteIfPresent(disk, names, List.of(first, FileNames.NEXT_SEGMENT, FileNames.IDENTITY_STAGED));
        FolderIdentity identity = new FolderIdentity(owner, folderIds.getAsLong(), kind, false);
        identity.stage(disk);
        SegmentHeader header = new SegmentHeader(
                owner, 1, identity.segmentId(1), allocator.firstCapacity(), 1, LogSummary.EMPTY, Promised.NOTHING, 0);
        allocator.create(header).file().close();
        FolderIdentity.publish(disk);
        return identity;
    }

    /**
     * Durably deletes the log in a folder, and keeps the snapshots and the members. The identity is first renamed and
     * deleted last, so an incomplete log is never mistaken for a whole one.
     */
    public static void deleteLog(Disk disk) throws IOException {
        List<String> names = disk.list();
        if (names.contains(FileNames.IDENTITY)) {
            disk.rename(FileNames.IDENTITY, FileNames.IDENTITY_STAGED);
            disk.sync();
        }
        deleteIfPresent(disk, names, FileNames.segmentsIn(names));
        deleteIfPresent(disk, names, FileNames.sparesIn(names));
        deleteIfPresent(disk, names, List.of(FileNames.NEXT_SEGMENT, FileNames.LOCK));
        disk.sync();
        disk.delete(FileNames.IDENTITY_STAGED);
        disk.sync();
    }

    /** Deletes those of the named files that are in the listing {@code present}. */
    public static void deleteIfPresent(Disk disk, List<String> present, List<String> names) throws IOException {
        Set<String> existing = new HashSet<>(present);
        for (String name : names) {
            if (existing.contains(name)) {
                disk.delete(name);
            }
        }
    }

    private static StorageRefusedException identityLost(Disk disk, String found) {
        return new StorageRefusedException(
                disk.location(),
                found + " but no file " + FileNames.IDENTITY,
                "both or neither",
                "The identity file is lost. Restore that file from a backup of this folder, or "
                        + GroupErrors.replaceMember() + ".");
    }

    /** Returns whether the segment contains data. Without an intact header, any byte except 0 counts. */
    public static boolean hasRecords(Disk disk, String segment) throws IOException {
        try (DiskFile file = disk.open(segment)) {
            ByteBuffer bytes = disk.allocate(SegmentHeader.BYTES);
            file.read(bytes, 0);
            return !Zeros.fill(disk, file, SegmentHeader.decode(bytes) == null ? 0 : SegmentHeader.FIRST_RECORD_AT);
        }
    }
}
