package io.jangada.storage;

import io.jangada.api.spi.Storage;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.inspect.ReadOnlyDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The log of a node that does not run, opened by a tool. It can be in a folder of its own or in a shared log. */
record StoppedLog(Storage log, SnapshotHome home, Closeable files) implements Closeable {
    private static final LogOptions WITHOUT_SPARES = LogOptions.DEFAULT.withSpareSegments(0);

    /** Opens the log that belongs to this folder. With {@code readOnly}, nothing changes on the disk. */
    static StoppedLog open(Path folder, boolean readOnly) throws IOException {
        HostedFolder hosted = hostedAt(folder);
        if (hosted == null) {
            return open(diskOf(folder, readOnly), readOnly ? WITHOUT_SPARES : LogOptions.DEFAULT);
        }
        Disk disk = diskOf(hosted.log(), readOnly);
        SharedLog shared = SharedLog.open(disk, ownerOf(disk), WITHOUT_SPARES);
        try {
            if (!shared.groups().contains(hosted.group())) {
                throw hosted.notInLog();
            }
            SharedLogView view = shared.open(hosted.group(), diskOf(folder, readOnly));
            return new StoppedLog(view, view.snapshotHome(), shared);
        } catch (IOException | RuntimeException e) {
            shared.close();
            throw e;
        }
    }

    /** Returns whether the shared log of the host has this group. Changes nothing. */
    static boolean contains(HostedFolder hosted) throws IOException {
        Disk disk = diskOf(hosted.log(), true);
        try (SharedLog shared = SharedLog.open(disk, ownerOf(disk), WITHOUT_SPARES)) {
            return shared.groups().contains(hosted.group());
        }
    }

    /** Opens a folder with its own log without changing it. */
    static StoppedLog read(Disk disk) throws IOException {
        return open(new ReadOnlyDisk(disk), WITHOUT_SPARES);
    }

    /** Opens a folder with its own log. */
    static StoppedLog open(Disk disk, LogOptions options) throws IOException {
        SegmentedLog log = SegmentedLog.open(disk, ownerOf(disk), options);
        return new StoppedLog(log, log.snapshotHome(), log::close);
    }

    /** Opens a folder. With {@code readOnly}, a missing folder counts as empty and is not created. */
    static Disk diskOf(Path folder, boolean readOnly) throws IOException {
        Disk disk = readOnly && Files.notExists(folder) ? new MemoryDisk() : RealDisk.open(folder);
        return readOnly ? new ReadOnlyDisk(disk) : disk;
    }

    private static @Nullable HostedFolder hostedAt(Path folder) throws IOException {
        if (!Files.isDirectory(folder) && HostedFolder.at(folder) == null) {
            throw new IOException(folder + " is not the folder of a node. Name the folder with which it was started");
        }
        return HostedFolder.at(folder);
    }

    /** Returns the owner of a folder without opening its log, which would change the files. */
    static LogIdentity ownerOf(Path folder) throws IOException {
        HostedFolder hosted = hostedAt(folder);
        return ownerOf(diskOf(hosted == null ? folder : hosted.log(), true));
    }

    static LogIdentity ownerOf(Disk disk) throws IOException {
        if (!disk.list().contains(FileNames.IDENTITY)) {
            throw new StorageRefusedException(
                    disk.location(),
                    "no file " + FileNames.IDENTITY,
                    "the folder of a node that has run",
                    "Name the folder with which the node was started.");
        }
        return LogIdentity.of(FolderIdentity.load(disk).owner());
    }

    LogIdentity owner() {
        return LogIdentity.of(home.folder().owner());
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
