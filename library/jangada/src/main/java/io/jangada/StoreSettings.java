package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.GroupErrors;
import io.jangada.api.internal.SpaceWait;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The settings for the log and the snapshots of a node. */
final class StoreSettings {
    /** Small segments and buffers, and no thread to prepare segments, because memory is fast. */
    private static final LogOptions IN_MEMORY = new LogOptions(
            1 << 20, 64 << 10, 1, LogOptions.DEFAULT.folderIds(), Runnable::run, LogOptions.DEFAULT.reserveBytes());

    LogOptions logOptions = LogOptions.DEFAULT;
    SnapshotOptions snapshotOptions = SnapshotOptions.DEFAULT;

    @Nullable
    StoreFactory<? extends Storage> customLog;

    @Nullable
    StoreFactory<? extends SnapshotStore> customSnapshots;

    @Nullable
    Path initialState;

    @Nullable
    Path directory;

    /** Runs before empty stores and an empty state machine get the initial state. */
    Step beforeInitialState = () -> {};

    @Nullable
    StoreFactory<Disk> disk;

    private @Nullable HostStores host;
    private boolean inMemory;

    interface Step {
        void run() throws IOException;
    }

    /** The open stores of a node. The folder is null if both stores are custom and no directory is set. */
    record Stores(
            Storage log, SnapshotStore snapshots, @Nullable Disk folder) {}

    void use(HostStores ofHost) {
        host = ofHost;
        disk = owner -> ofHost.environment().open(owner.group());
    }

    void useFolder(Path path) {
        disk = owner -> RealDisk.open(path);
        directory = path;
    }

    void useMemory() {
        disk = owner -> new MemoryDisk();
        logOptions = IN_MEMORY.withReserveBytes(logOptions.reserveBytes());
        inMemory = true;
    }

    /** Fails if a setting would have no effect. */
    void check(Conflicts conflicts) {
        conflicts.exclusive(directory != null && inMemory, "directory()", "inMemory()");
        conflicts.disables(
                customLog != null && logOptions.reserveBytes() != LogOptions.DEFAULT.reserveBytes(),
                "logStore()",
                "diskReserve()");
        conflicts.disables(
                customSnapshots != null && !snapshotOptions.equals(SnapshotOptions.DEFAULT),
                "snapshotStore()",
                "retainedSnapshots()");
    }

    static IllegalStateException missingFolder() {
        return new IllegalStateException(
                "The data folder is missing. Set it with directory(path), or in Spring Boot with jangada.directory");
    }

    /** Returns the folder of the node; null if there is none. */
    @Nullable
    Disk folder(StoreOwner owner) throws IOException {
        return disk == null ? null : disk.open(owner);
    }

    /**
     * Opens the stores and adds them to {@code opened}.
     *
     * @param lastApplied returns the last entry whose effects the state machine has
     */
    Stores open(StoreOwner owner, LongSupplier lastApplied, Resources opened) throws IOException {
        Disk folder = folder(owner);
        if (customSnapshots != null) {
            Storage log = customLog == null ? openFolder(folder, owner, opened) : openCustom(customLog, owner, opened);
            SnapshotStore snapshots =
                    requireNonNull(customSnapshots.open(owner), "The factory of snapshotStore() returned null");
            opened.add(snapshots::close);
            return new Stores(log, snapshots, folder);
        }
        // With a custom log, the default log stays empty. It provides the lock and the identity of the folder.
        Storage inFolder = openFolder(folder, owner, opened);
        Storage log = customLog == null ? inFolder : openCustom(customLog, owner, opened);
        SnapshotStore snapshots = inFolder instanceof SharedLogView view
                ? SnapshotFiles.open(view, snapshotOptions, lastApplied.getAsLong())
                : SnapshotFiles.open((SegmentedLog) inFolder, snapshotOptions, lastApplied.getAsLong());
        opened.add(snapshots::close);
        return new Stores(log, snapshots, folder);
    }

    /** Opens a log. If its recovery needs space on a full disk, waits for that. A new log fails instead. */
    static <T> T whenSpaceAllows(Disk folder, SpaceWait.Attempt<T> open) throws IOException {
        boolean hasData = folder.list().contains(FileNames.IDENTITY);
        return SpaceWait.repeat(open, full -> {
            if (hasData) {
                LoggerFactory.getLogger(StoreSettings.class)
                        .warn("the start waits until {} has free space: {}", folder.location(), full.getMessage());
            }
            return hasData;
        });
    }

    private Storage openFolder(@Nullable Disk folder, StoreOwner owner, Resources opened) throws IOException {
        if (folder == null) {
            throw missingFolder();
        }
        Storage log = host != null
                ? host.log().open(owner.group(), folder, logOptions.reserveBytes())
                : whenSpaceAllows(
                        folder,
                        () -> SegmentedLog.open(folder, new LogIdentity(owner.cluster(), owner.node()), logOptions));
        opened.add(log::close);
        if (customLog != null && log.recovered().hardState().term() > 0) {
            throw new IOException("Cannot use logStore() with " + folder.location() + ": the node would lose the log in"
                    + " this folder. To change the store, " + GroupErrors.replaceMember());
        }
        return log;
    }

    private static Storage openCustom(StoreFactory<? extends Storage> factory, StoreOwner owner, Resources opened)
            throws IOException {
        Storage log = requireNonNull(factory.open(owner), "The factory of logStore() returned null");
        opened.add(log::close);
        if (log.incarnation() == 0) {
            throw new IllegalStateException(
                    "Cannot use the log store " + log.getClass().getName()
                            + ": its incarnation is 0, so the group could not detect the loss of its data. Store a"
                            + " random number with each new log, and return it from incarnation()");
        }
        return log;
    }
}
