package io.jangada.storage;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.spi.DiskFullException;
import io.jangada.core.model.Entry;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.format.FolderOwner;
import io.jangada.storage.log.LogFailure;
import io.jangada.storage.log.LogFiles;
import io.jangada.storage.log.LogFolder;
import io.jangada.storage.log.LogReader;
import io.jangada.storage.log.SpaceMonitor;
import io.jangada.storage.recovery.Recovery;
import io.jangada.storage.shared.ReplicaLog;
import io.jangada.storage.shared.SharedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One write-ahead log for many groups. {@code docs/internals/formats/shared-log.md} describes the format.
 *
 * <p>Each group uses a {@link SharedLogView}. The sync of any view makes the writes of all views durable, with one
 * write and one sync of the file. If the disk fails, all later calls fail until the log is opened again.
 *
 * <p>Thread-safe. All work runs on the calling threads, except for that of {@link LogOptions#preparer}.
 */
public final class SharedLog implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedLog.class);
    /** Each sync needs a block, so smaller segments would have room for only one. */
    private static final int MIN_SEGMENT_BYTES = 32 << 10;

    private static final int CLOSE_LIMIT_SECONDS = 10;
    private static final long UNMEASURED = -1;

    /** An operation that needs the lock of the log. */
    interface Operation<T> {
        T run(SharedWriter writer) throws IOException;
    }

    /** An {@link Operation} without a result. */
    interface Change {
        void run(SharedWriter writer) throws IOException;
    }

    private final LogFiles files;
    private final LogOptions options;
    private final Closeable folderLock;
    private final LogFailure failure;
    private final LogReader reader;
    private final SharedWriter writer;
    /** Fair, so that a busy journal does not delay the start of a group. Guards the writer and the replicas. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final Map<GroupId, ReplicaLog> replicas = new ConcurrentHashMap<>();
    /** The result of the recovery for each replica that has had no view. It can start without waiting for the lock. */
    private final Map<ReplicaLog, ReplicaLog.Start> unopened = new ConcurrentHashMap<>();
    /** The groups that have an open view, or are being opened or removed. */
    private final Set<GroupId> inUse = ConcurrentHashMap.newKeySet();

    private volatile Runnable afterRemoval = () -> {};
    private volatile boolean closed;

    /** The free space for the current {@link #runExclusively}, so that its groups share one system call. */
    private long exclusiveUsableBytes;

    private SharedLog(LogFiles files, LogOptions options, Closeable folderLock) throws IOException {
        this.files = files;
        this.options = options;
        this.folderLock = folderLock;
        this.failure = new LogFailure(files.disk().location());
        this.reader = new LogReader(files.disk(), files.folder());
        this.writer = new SharedWriter(
                files, new Recovery(files.disk(), files.folder(), files.allocator()).runShared(), reader);
        writer.replicas().forEach(replica -> replicas.put(replica.group(), replica));
        writer.replicas().forEach(replica -> unopened.put(replica, replica.start()));
    }

    /**
     * Opens the shared log in this folder, or creates one if the folder is empty. An interrupted write or damage does
     * not prevent this if an intact table shows what each group has lost.
     *
     * @param options segments have at least 32 KiB
     * @throws StorageRefusedException if the folder belongs to another host, contains other files, or is in use
     * @throws CorruptLogException if data is lost, and nothing shows what it was
     */
    public static SharedLog open(Disk disk, LogIdentity identity, LogOptions options) throws IOException {
        LogOptions raised = options.withSegmentBytes(Math.max(MIN_SEGMENT_BYTES, options.segmentBytes()));
        Closeable folderLock = LogFolder.lock(disk);
        Closeable opened = folderLock;
        try {
            SharedLog log = new SharedLog(raised.openFolder(disk, identity, FolderKind.SHARED), raised, folderLock);
            opened = log;
            log.proveLastRun();
            return log;
        } catch (IOException | RuntimeException | Error e) {
            try {
                opened.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    /** Proves the last write of the previous run durable. On a full disk, the next checkpoint does that. */
    private void proveLastRun() throws IOException {
        try {
            callWithSpace(locked -> 1, locked -> {
                locked.sync();
                return true;
            });
        } catch (DiskFullException e) {
            LOG.warn("the disk of the log in {} is full. Its groups wait until you free some space", location());
        }
    }

    /** Returns the groups in the log, ordered by id. */
    public List<GroupId> groups() {
        return replicas.keySet().stream()
                .sorted(Comparator.comparingLong(GroupId::value))
                .toList();
    }

    /** Returns the size of the log and its counters. Never waits for the disk. */
    public SharedLogUsage usage() {
        return new SharedLogUsage(
                writer.syncs(),
                writer.writtenBytes(),
                writer.diskBytes(),
                writer.movedRecords(),
                writer.removedSegments());
    }

    /**
     * Frees disk space in one bounded step, if the groups have not synced for a moment. Also schedules the retries for
     * old records that cannot be read; such a record keeps its segment unless this method is called. If the disk fails,
     * the next call of each group reports it.
     *
     * <p>Call this method after syncs, after {@linkplain #onRemoval removals}, and at the returned time.
     *
     * @return the time of the next call, on the same clock; {@link Long#MAX_VALUE} if there is nothing to free
     */
    public long reclaim(long nowNanos) {
        if (closed || failure.isSet()) {
            return Long.MAX_VALUE;
        }
        try {
            return call(locked -> locked.reclaim(nowNanos));
        } catch (IOException | RuntimeException e) {
            if (!closed) {
                LOG.warn("cannot free space in the log in {}. Check the disk, then restart the host", location(), e);
            }
            return Long.MAX_VALUE;
        }
    }

    /**
     * Runs calls of several views while other threads cannot change the log. Otherwise each of these calls could wait
     * for the syncs that create or remove other groups.
     */
    public void runExclusively(Runnable calls) {
        lock.lock();
        try {
            exclusiveUsableBytes = UNMEASURED;
            calls.run();
        } finally {
            lock.unlock();
        }
    }

    /** Sets the callback that runs after each removal of a group, on the removing thread. */
    public void onRemoval(Runnable callback) {
        afterRemoval = requireNonNull(callback, "callback");
    }

    /**
     * Sets the callback for the groups that should remove entries, because all entries exceed an eighth of the space
     * that this log has or could use without the reserve. It runs with the lock of the log, and must not block.
     */
    public void onOverBudget(Consumer<GroupId> callback) {
        runExclusively(() -> writer.onOverBudget(options.reserveBytes(), requireNonNull(callback, "callback")));
    }

    /** Opens a group as {@link #open(GroupId, Disk, long)} does, with the reserve of this log. */
    public SharedLogView open(GroupId group, Disk folder) throws IOException {
        return open(group, folder, options.reserveBytes());
    }

    /**
     * Opens the log of a group. If the shared log does not have the group, creates it durably with a new incarnation.
     *
     * <p>If the folder contains the {@link SegmentedLog} of the group, that log is moved into this one, with its
     * incarnation and with any damage. After a crash, the next call completes the move.
     *
     * @param folder the folder for the snapshots of the group
     * @param reserveBytes see {@link LogOptions#reserveBytes}
     * @throws IllegalStateException if the group has an open view
     */
    public SharedLogView open(GroupId group, Disk folder, long reserveBytes) throws IOException {
        claim(group);
        try {
            ReplicaLog replica = replicaOf(group, folder);
            SpaceMonitor space = new SpaceMonitor(files.disk(), options.segmentBytes(), reserveBytes, files.spares());
            ReplicaLog.Start start = unopened.remove(replica);
            if (start == null || replica.isDamaged() || !start.state().salvage().isEmpty()) {
                start = prepareStart(replica);
            }
            checkOpen();
            replicas.put(group, replica);
            return new SharedLogView(this, replica, start, folder, space);
        } catch (IOException | RuntimeException | Error e) {
            release(group);
            throw e;
        }
    }

    private ReplicaLog.Start prepareStart(ReplicaLog replica) throws IOException {
        try {
            return callWithSpace(locked -> locked.syncsForStart(replica), locked -> locked.prepareStart(replica));
        } catch (DiskFullException e) {
            // The next attempt must not create a second replica.
            replicas.put(replica.group(), replica);
            throw e;
        }
    }

    private ReplicaLog replicaOf(GroupId group, Disk folder) throws IOException {
        ReplicaLog known = replicas.get(group);
        List<String> names = folder.list();
        if (!names.contains(FileNames.IDENTITY)) {
            if (known == null) {
                LogImport.requireNoLostLog(folder, names);
            } else if (names.contains(FileNames.IDENTITY_STAGED)) {
                LogFolder.deleteLog(folder);
            }
            // The lock is released before the syncs, so that concurrent creations and the journal share them.
            return known != null
                    ? known
                    : callWithSpace(locked -> 1, locked -> locked.publish(locked.create(group, random().getAsLong())));
        }
        if (known == null || !LogImport.hasCopied(this, known, folder)) {
            if (known != null) {
                requireUnused(known, folder);
                remove(known);
            }
            known = LogImport.run(this, group, folder, options);
            replicas.put(group, known);
        }
        LogFolder.deleteLog(folder);
        return known;
    }

    private void requireUnused(ReplicaLog known, Disk folder) throws IOException {
        if (!call(locked -> known.isUnused())) {
            throw new StorageRefusedException(
                    folder.location(),
                    "a log, although group " + known.group() + " has another one in " + location(),
                    "only snapshots",
                    "To continue the group, move the copied files away. To start another group from them, put them"
                            + " into the folder of an unused group id.");
        }
    }

    /**
     * Removes the log of a group, durably and atomically. Does nothing if the group does not exist.
     *
     * @throws IllegalStateException if the group has an open view
     */
    public void remove(GroupId group) throws IOException {
        claim(group);
        try {
            ReplicaLog replica = replicas.get(group);
            if (replica != null) {
                remove(replica);
            }
        } finally {
            release(group);
        }
    }

    void remove(ReplicaLog replica) throws IOException {
        callWithSpace(locked -> 2, locked -> {
            locked.remove(replica);
            return true;
        });
        replicas.remove(replica.group(), replica);
        unopened.remove(replica);
        afterRemoval.run();
    }

    private void claim(GroupId group) {
        if (!inUse.add(requireNonNull(group, "group"))) {
            throw new IllegalStateException("Cannot use the log of group " + group + " in " + location()
                    + ": it is in use. Close its node first, and wait if the disk does not respond");
        }
    }

    void release(GroupId group) {
        inUse.remove(group);
    }

    /** Appends a batch. A batch that does not continue the log of its group does not affect the other groups. */
    void append(ReplicaLog replica, WriteBatch requested) throws IOException {
        lock.lock();
        try {
            checkOpen();
            WriteBatch batch = replica.head().checked(requested);
            allocate(batch.entries(), 1);
            replica.addMemberships(batch.entries());
            runOrFail(locked -> {
                locked.append(replica, batch);
                return true;
            });
        } finally {
            lock.unlock();
        }
    }

    void change(Change change) throws IOException {
        call(locked -> {
            change.run(locked);
            return true;
        });
    }

    /** Runs an operation with the lock. If it fails, the whole log fails. */
    <T> T call(Operation<T> operation) throws IOException {
        lock.lock();
        try {
            checkOpen();
            return runOrFail(operation);
        } finally {
            lock.unlock();
        }
    }

    /**
     * As {@link #call}, for an operation that needs the disk space of some syncs.
     *
     * @throws DiskFullException if that space is missing; the operation has not run, and the log stays usable
     */
    <T> T callWithSpace(ToIntFunction<SharedWriter> syncs, Operation<T> operation) throws IOException {
        lock.lock();
        try {
            checkOpen();
            int count = syncs.applyAsInt(writer);
            if (count > 0) {
                allocate(List.of(), count);
            }
            return runOrFail(operation);
        } finally {
            lock.unlock();
        }
    }

    /** Secures the disk space for these entries and syncs. The caller has the lock. */
    private void allocate(List<Entry> entries, int syncs) throws IOException {
        try {
            writer.allocate(entries, syncs);
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            failure.set(e);
            throw e;
        }
    }

    private <T> T runOrFail(Operation<T> operation) throws IOException {
        try {
            return operation.run(writer);
        } catch (IOException e) {
            throw failure.fatal(e);
        } catch (RuntimeException | Error e) {
            failure.set(e);
            throw e;
        }
    }

    List<Entry> read(ReplicaLog replica, long fromIndex, long toIndex, int maxBytes) throws IOException {
        checkOpen();
        try {
            return reader.read(replica.index(), fromIndex, toIndex, maxBytes);
        } catch (CorruptLogException e) {
            replica.setDamaged();
            throw e;
        }
    }

    FolderOwner owner() {
        return files.folder().owner();
    }

    LongSupplier random() {
        return options.folderIds();
    }

    /** As {@link #usableBytes}, but measures only once in each {@link #runExclusively}. */
    long recentUsableBytes() {
        if (!lock.isHeldByCurrentThread()) {
            return usableBytes();
        }
        if (exclusiveUsableBytes == UNMEASURED) {
            exclusiveUsableBytes = usableBytes();
        }
        return exclusiveUsableBytes;
    }

    long usableBytes() {
        return files.disk().usableBytes();
    }

    String location() {
        return files.disk().location();
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the log in " + location() + " is closed");
        }
        failure.check();
    }

    /**
     * Writes a last table, closes the files and releases the lock of the folder. If another thread waits for the disk
     * for ten seconds, only rejects further calls, and the folder stays locked.
     */
    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        if (!lockWithinLimit()) {
            LOG.warn("the disk of the log in {} does not respond, so its folder stays locked", location());
            return;
        }
        try (folderLock;
                reader;
                writer) {
            writeLastTable();
        } finally {
            lock.unlock();
        }
    }

    private boolean lockWithinLimit() {
        boolean interrupted = Thread.interrupted();
        try {
            return lock.tryLock(CLOSE_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            interrupted = true;
            return lock.tryLock();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void writeLastTable() {
        try {
            if (!failure.isSet()) {
                writer.finish();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot write the last table of the log in {}. No entry is lost; check the disk", location(), e);
        }
    }
}
