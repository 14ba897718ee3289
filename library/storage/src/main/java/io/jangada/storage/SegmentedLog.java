package io.jangada.storage;

import io.jangada.api.StorageSpace;
import io.jangada.api.spi.DiskFullException;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.log.LogFailure;
import io.jangada.storage.log.LogFiles;
import io.jangada.storage.log.LogFolder;
import io.jangada.storage.log.LogReader;
import io.jangada.storage.log.LogWriter;
import io.jangada.storage.log.SpaceMonitor;
import io.jangada.storage.recovery.RecoveredLog;
import io.jangada.storage.recovery.Recovery;
import io.jangada.storage.snapshot.SnapshotDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A write-ahead log in a folder of segment files. {@code docs/internals/formats/log.md} describes the format.
 *
 * <p>Entries are readable after {@link #write} and durable after {@link #sync}. If either of them fails, all later
 * calls fail with the same cause until the log is opened again, except after a {@link DiskFullException}.
 */
public final class SegmentedLog implements Storage {
    private final LogFailure failure;
    private final Closeable lock;
    private final Disk disk;
    private final FolderIdentity folder;
    private final LogState recovered;
    private final long recoveredCommitIndex;
    private final LogWriter writer;
    private final LogReader reader;
    private final LogIndex index;
    private final SpaceMonitor space;
    private final LongSupplier random;
    private volatile boolean closed;

    private SegmentedLog(
            Disk disk,
            Closeable lock,
            FolderIdentity folder,
            RecoveredLog recovered,
            LogWriter writer,
            SpaceMonitor space,
            LongSupplier random) {
        this.failure = new LogFailure(disk.location());
        this.lock = lock;
        this.disk = disk;
        this.folder = folder;
        this.recovered = recovered.state();
        this.recoveredCommitIndex = recovered.checkpoint().commitIndex();
        this.writer = writer;
        this.reader = new LogReader(disk, folder);
        this.index = recovered.index();
        this.space = space;
        this.random = random;
    }

    /**
     * Opens the log in this folder of the file system as {@link #open(Disk, LogIdentity, LogOptions)} does. Creates the
     * folder if it does not exist.
     */
    public static SegmentedLog open(Path folder, LogIdentity identity, LogOptions options) throws IOException {
        return open(RealDisk.open(folder), identity, options);
    }

    /**
     * Opens the log in this folder, or creates one if the folder is empty.
     *
     * <p>An interrupted write or damage does not prevent this if an intact header shows what is missing.
     * {@link #recovered} then returns the remaining log, and all of it is durable.
     *
     * @throws StorageRefusedException if the folder belongs to another node or cluster, was written by another version,
     *     contains other files, or is in use
     * @throws CorruptLogException if data is lost, and nothing shows what it was
     * @throws IOException if the disk fails
     */
    public static SegmentedLog open(Disk disk, LogIdentity identity, LogOptions options) throws IOException {
        return open(disk, identity, FolderKind.NODE, options);
    }

    /**
     * Opens the log in which a host lists its groups, as {@link #open(Disk, LogIdentity, LogOptions)} does. Marks the
     * folder, so that a host without a {@link SharedLog} refuses it.
     */
    public static SegmentedLog openCatalog(Disk disk, LogIdentity identity, LogOptions options) throws IOException {
        return open(disk, identity, FolderKind.CATALOG, options);
    }

    private static SegmentedLog open(Disk disk, LogIdentity identity, FolderKind kind, LogOptions options)
            throws IOException {
        Closeable lock = LogFolder.lock(disk);
        try {
            LogFiles files = options.openFolder(disk, identity, kind);
            RecoveredLog recovered = new Recovery(disk, files.folder(), files.allocator()).run();
            LogWriter writer = new LogWriter(files, recovered);
            SpaceMonitor space = new SpaceMonitor(disk, options.segmentBytes(), options.reserveBytes(), files.spares());
            return new SegmentedLog(disk, lock, files.folder(), recovered, writer, space, options.folderIds());
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    @Override
    public LogState recovered() {
        return recovered;
    }

    /**
     * Returns the incarnation: the random number of this folder, never 0. If a node returns with another incarnation,
     * it has lost its votes and acknowledged entries.
     */
    @Override
    public long incarnation() {
        return folder.incarnation();
    }

    SnapshotHome snapshotHome() {
        Disk forSnapshots = new SnapshotDisk(disk, space.reservedForLog(), () -> Long.MAX_VALUE, failure);
        return new SnapshotHome(forSnapshots, folder, space, random, recovered.firstIndex() - 1, -1);
    }

    /** Returns the size of all entries. */
    long liveBytes() {
        return index.liveBytes();
    }

    FolderIdentity folder() {
        return folder;
    }

    @Override
    public StorageSpace space() {
        return space.check();
    }

    /**
     * Secures the disk space for writes of this total length.
     *
     * @throws DiskFullException if that space is missing; the log stays usable
     */
    public void allocate(long bytes) throws IOException {
        allocate(List.of(), bytes);
    }

    private void allocate(List<Entry> entries, long otherBytes) throws IOException {
        checkOpen();
        try {
            writer.allocate(entries, otherBytes);
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            failure.set(e);
            throw e;
        }
    }

    @Override
    public void write(WriteBatch batch) throws IOException {
        allocate(batch.entries(), 0);
        try {
            writer.append(batch);
        } catch (IOException e) {
            throw failure.fatal(e);
        } catch (RuntimeException | Error e) {
            failure.set(e);
            throw e;
        }
    }

    @Override
    public boolean writeCheckpoint(long commitIndex) throws IOException {
        checkOpen();
        if (writer.needsCheckpoint(commitIndex)) {
            allocate(0);
        }
        try {
            return writer.appendCheckpoint(commitIndex);
        } catch (IOException e) {
            throw failure.fatal(e);
        } catch (RuntimeException | Error e) {
            failure.set(e);
            throw e;
        }
    }

    @Override
    public long recoveredCommitIndex() {
        return recoveredCommitIndex;
    }

    @Override
    public void sync() throws IOException {
        checkOpen();
        try {
            writer.sync();
            reader.closeBefore(writer.firstSegment());
        } catch (IOException e) {
            throw failure.fatal(e);
        } catch (RuntimeException | Error e) {
            failure.set(e);
            throw e;
        }
    }

    /**
     * {@inheritDoc}
     *
     * @throws CorruptLogException if a record is damaged
     */
    @Override
    public List<Entry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        checkOpen();
        return reader.read(index, fromIndex, toIndex, maxBytes);
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the log in " + disk.location() + " is closed");
        }
        failure.check();
    }

    /**
     * Closes the files and releases the lock. Discards entries that are not synced. The journal thread must have
     * stopped.
     */
    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try {
            try {
                if (!failure.isSet()) {
                    writer.finish();
                }
                writer.close();
            } finally {
                reader.close();
            }
        } finally {
            lock.close();
        }
    }
}
