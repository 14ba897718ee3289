package io.jangada.storage;

import io.jangada.api.StorageSpace;
import io.jangada.api.spi.DiskFullException;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.log.LogFailure;
import io.jangada.storage.log.SpaceMonitor;
import io.jangada.storage.shared.ReplicaLog;
import io.jangada.storage.snapshot.SnapshotDisk;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The log of one group in a {@link SharedLog}. It has no files and no buffers of its own.
 *
 * <p>If a write or sync fails, all later calls of this view fail. A failure of the disk affects all views, except a
 * {@link DiskFullException}.
 */
public final class SharedLogView implements Storage {
    private final SharedLog log;
    private final ReplicaLog replica;
    private final SnapshotDisk folder;
    private final SpaceMonitor space;
    private final LogFailure failure;
    private final ReplicaLog.Start start;
    private final AtomicBoolean closed = new AtomicBoolean();

    SharedLogView(SharedLog log, ReplicaLog replica, ReplicaLog.Start start, Disk folder, SpaceMonitor space) {
        this.log = log;
        this.replica = replica;
        this.space = space;
        this.failure = new LogFailure(log.location());
        this.folder = new SnapshotDisk(folder, space.reservedForLog(), space::bytesForNewFile, failure);
        this.start = start;
    }

    @Override
    public LogState recovered() {
        return start.state();
    }

    @Override
    public long recoveredCommitIndex() {
        return start.commitIndex();
    }

    /** Returns the random number of this replica. A group that is removed and created again gets another one. */
    @Override
    public long incarnation() {
        return identity().incarnation();
    }

    private FolderIdentity identity() {
        return new FolderIdentity(log.owner(), replica.folderId(), FolderKind.SHARED, false);
    }

    SnapshotHome snapshotHome() {
        long base = recovered().firstIndex() - 1;
        return new SnapshotHome(folder, identity(), space, log.random(), base, Math.max(base, start.commitIndex()));
    }

    @Override
    public boolean sharesSync() {
        return true;
    }

    @Override
    public StorageSpace space() {
        // So a group that cannot remove its entries rejects commands before the others must.
        return space.checkOnHost(log.recentUsableBytes(), replica.index().liveBytes());
    }

    @Override
    public void write(WriteBatch batch) throws IOException {
        checkOpen();
        try {
            if (batch.base() != null && !folder.wasSynced()) {
                folder.sync(); // see SnapshotRecovery.run
            }
            log.append(replica, batch);
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            failure.set(e);
            throw e;
        }
    }

    @Override
    public boolean writeCheckpoint(long commitIndex) throws IOException {
        checkOpen();
        return log.callWithSpace(
                writer -> writer.needsCheckpoint(replica, commitIndex) ? 1 : 0,
                writer -> writer.appendCheckpoint(replica, commitIndex));
    }

    /** Makes the writes of all groups durable, unless those of this group already are. */
    @Override
    public void sync() throws IOException {
        checkOpen();
        log.change(writer -> writer.syncIfChanged(replica));
    }

    /**
     * {@inheritDoc}
     *
     * @throws CorruptLogException if a record is damaged. The next view of the group has a gap there
     */
    @Override
    public List<Entry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        checkOpen();
        return log.read(replica, fromIndex, toIndex, maxBytes);
    }

    private void checkOpen() throws IOException {
        if (closed.get()) {
            throw new IOException("the log of group " + replica.group() + " in " + log.location() + " is closed");
        }
        failure.check();
    }

    /** Closes this view. Writes that are not synced can still become durable. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            log.release(replica.group());
        }
    }
}
