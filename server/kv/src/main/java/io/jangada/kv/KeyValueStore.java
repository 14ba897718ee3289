package io.jangada.kv;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.EpochNumbering;
import io.jangada.kv.auth.Access;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.engine.DamagedStoreException;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.RocksEngine;
import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.EpochRevisions;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.Lease;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.RestoreState;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.mvcc.DeletionSize;
import io.jangada.kv.mvcc.DiskPressure;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.kv.mvcc.LeaseTable;
import io.jangada.kv.mvcc.Meta;
import io.jangada.kv.mvcc.RangeRead;
import io.jangada.kv.mvcc.RevisionScan;
import io.jangada.kv.mvcc.StateReader;
import io.jangada.kv.mvcc.Transaction;
import io.jangada.kv.mvcc.View;
import io.jangada.kv.mvcc.ViewScan;
import io.jangada.kv.mvcc.WatchGrace;
import io.jangada.kv.watch.Watches;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A multi-version key-value store with the revision rules of etcd, as a state machine for the commands of
 * {@link KvCommands}.
 *
 * <ul>
 *   <li>Threads: the node's thread applies commands. Any number of threads may read at the same time.
 *   <li>Visibility: readers see all effects of a command or none. They see them when {@link #batchApplied} has
 *       returned.
 *   <li>Atomicity: all commands between two calls of {@code batchApplied}, and the applied index, are written to the
 *       engine in one atomic batch.
 *   <li>Rejected requests: a command that breaks a rule returns {@link KvResponse.Refused}, on every node alike.
 *   <li>Errors: an exception from applying means a failed disk or a bug. Close the store and open it again; do not
 *       retry.
 * </ul>
 */
public final class KeyValueStore implements StateMachine<KvResponse>, EpochNumbering, AutoCloseable {
    private final DiskPressure diskPressure = new DiskPressure();
    private final Generations generations;
    private final DeferredResponses responses;
    private final LeaseTimes leases;
    private final Watches watches;
    private final SmallTables tables = new SmallTables();
    private final StoreHistory history;
    private final StoreWriter writer;

    private KeyValueStore(Engine engine, StoreThreads threads, LongSupplier nanoClock, IndexMemory memory) {
        this.generations = new Generations(
                engine,
                threads,
                memory,
                diskPressure,
                new WatchGrace(() -> watches().skipToNextEvents(), nanoClock));
        this.responses = new DeferredResponses(generations);
        this.leases = new LeaseTimes(nanoClock);
        this.watches = new Watches(
                generations::tryAcquire,
                threads.watches(),
                () -> tables.restore().epochRevision());
        this.history = new StoreHistory(generations, nanoClock);
        this.writer = new StoreWriter(generations, responses, tables, leases, watches, threads, history);
    }

    /**
     * Opens the store in the engine. The store closes the engine, also if opening fails. Compacted versions are removed
     * on the applying thread, so that simulations are deterministic.
     *
     * @throws EngineException if the engine holds other data or a newer format
     */
    public static KeyValueStore open(Engine engine) {
        return open(engine, System::nanoTime);
    }

    /** Opens the store as {@link #open(Engine)} does, with another source of nanoseconds for the times of leases. */
    public static KeyValueStore open(Engine engine, LongSupplier nanoClock) {
        return open(engine, StoreThreads.none(), nanoClock);
    }

    /** Opens the store as {@link #open(Engine, LongSupplier)} does, for another heap than that of this process. */
    public static KeyValueStore open(Engine engine, LongSupplier nanoClock, IndexMemory memory) {
        return open(engine, StoreThreads.none(), nanoClock, memory);
    }

    /**
     * Opens the store in this folder and creates the folder if necessary. Exceptions name the folder and what to do.
     *
     * @throws DamagedStoreException if the data is damaged, or was reported as damaged since it was last opened
     */
    public static KeyValueStore onDisk(Path directory) throws IOException {
        Engine engine = RocksEngine.open(directory);
        try {
            return open(engine, StoreThreads.background(), System::nanoTime);
        } catch (EngineException e) {
            String damage = e.damage();
            throw damage == null ? new IOException(e.getMessage(), e) : new DamagedStoreException(damage, e);
        }
    }

    /** Opens an empty store that keeps its data in memory only. */
    public static KeyValueStore inMemory() {
        return open(new MemoryEngine());
    }

    static KeyValueStore open(Engine engine, StoreThreads threads, LongSupplier nanoClock) {
        return open(engine, threads, nanoClock, IndexMemory.ofThisProcess());
    }

    static KeyValueStore open(Engine engine, StoreThreads threads, LongSupplier nanoClock, IndexMemory memory) {
        try {
            return new KeyValueStore(engine, threads, nanoClock, memory);
        } catch (Throwable e) {
            threads.stop().run();
            engine.close();
            throw e;
        }
    }

    /**
     * Returns the index of the last applied entry. After a restart it may be lower by entries without commands; the
     * node then applies those again, which has no effect.
     */
    @Override
    public long lastApplied() {
        return writer.applied().index();
    }

    @Override
    public long lastAppliedTerm() {
        return writer.applied().term();
    }

    /**
     * Returns whether the command is not a put, a new lease, or a transaction with a put. These are the requests that
     * etcd accepts during a NOSPACE alarm. A deletion must also leave enough space for the compaction after it.
     */
    @Override
    public boolean freesSpace(byte[] command) {
        try {
            KvRequest request = KvCommands.decode(command).content();
            try (View view = generations.acquire()) {
                return !TxnRequests.puts(request)
                        && view.hasIndex()
                        && DeletionSize.fits(request, view.index(), generations.ask(Engine::usableBytes));
            }
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public KvResponse apply(long index, long term, byte[] command) {
        return writer.apply(index, term, command);
    }

    @Override
    public long numberOfEpoch(long start) {
        return EpochRevisions.after(revision(), start);
    }

    /** Applies {@link RecoveryRequest.StartEpoch}. */
    @Override
    public void epochStarted(long index, long term, long start) {
        writer.apply(index, term, KvCommands.encode(new RecoveryRequest.StartEpoch(start)));
    }

    @Override
    public void batchApplied(long index) {
        batchApplied(index, 0);
    }

    @Override
    public void batchApplied(long index, long term) {
        writer.batchApplied(index, term);
    }

    /**
     * Returns the current state. A store on disk provides its files, which differ between nodes; the stream that it
     * writes is the same on every node. Until the snapshot is closed, the disk keeps versions that later commands
     * replace or compact.
     */
    @Override
    public Optional<StateSnapshot> snapshot() {
        return writer.snapshot();
    }

    /**
     * Returns the state that readers see now, for a backup. It contains every command whose result has been returned to
     * a caller. Its stream has the same format as that of {@link #snapshot}. Thread-safe. Until the backup is closed,
     * the disk keeps versions that are replaced meanwhile, and {@link #close} waits. Compactions continue.
     */
    public BackupState backup() {
        try (View view = generations.acquire()) {
            return new BackupState(view);
        }
    }

    /**
     * Returns the same state as {@link #backup}, in the order of revisions.
     *
     * @param sizeListener receives the memory that this call is about to use
     */
    public RevisionScan backupByRevision(LongConsumer sizeListener) {
        try (View view = generations.acquire()) {
            return new RevisionScan(view, sizeListener);
        }
    }

    /**
     * Replaces the whole state by the stream that {@link #snapshot} of some node wrote. A new database is filled and
     * then replaces the old one in one atomic step. Reads in progress finish on the old state; later reads see the new
     * one. If the heap is too small for both indexes, reads throw {@link IllegalStateException} meanwhile.
     */
    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        writer.replace(
                index, term, (old, room) -> old.replaceBy(fresh -> StateReader.read(state, index, term, fresh, room)));
    }

    /**
     * Replaces the whole state as {@link #restore} does, by the engine files of some node. Files are linked instead of
     * copied where the file system allows it.
     */
    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        writer.replace(index, term, (old, room) -> old.replaceBy(files, fresh -> Meta.setApplied(fresh, index, term)));
    }

    /**
     * Reads a key or a range at one revision. Thread-safe.
     *
     * @throws KvException with {@link KvError#COMPACTED} or {@link KvError#FUTURE_REVISION} if that revision cannot be
     *     read
     */
    public KvResponse.Range range(RangeRequest request) {
        return range(request, _ -> {});
    }

    /**
     * Reads like {@link #range(RangeRequest)} and reports the size of the response while it grows.
     *
     * @param sizeListener receives the size in bytes of each key-value pair that the read visits, and then the negative
     *     size if the response does not keep the pair; an exception that it throws ends the read
     */
    public KvResponse.Range range(RangeRequest request, LongConsumer sizeListener) {
        try (View view = generations.acquire()) {
            return RangeRead.read(view, request, sizeListener);
        }
    }

    /** Opens a range {@linkplain RangeRequest#isInKeyOrder in key order}, to read it step by step. Thread-safe. */
    public RangeScan scan(RangeRequest request) {
        return ViewScan.open(generations.acquire(), request);
    }

    /**
     * Executes a transaction that {@linkplain TxnRequests#isReadOnly only reads}, at one revision. Thread-safe. Throws
     * the same exceptions as {@link #range}.
     */
    public KvResponse.Txn readOnlyTxn(TxnRequest request) {
        return readOnlyTxn(request, _ -> {});
    }

    /** Executes a transaction like {@link #readOnlyTxn(TxnRequest)} and reports sizes like {@code range}. */
    public KvResponse.Txn readOnlyTxn(TxnRequest request, LongConsumer sizeListener) {
        if (!TxnRequests.isReadOnly(request)) {
            throw new IllegalArgumentException("this transaction may write, so it must be proposed");
        }
        try (View view = generations.acquire()) {
            return Transaction.read(view, request, sizeListener);
        }
    }

    /** Returns the current revision: 1 in an empty store, and one more after each request that changed something. */
    public long revision() {
        try (View view = generations.acquire()) {
            return view.meta().revision();
        }
    }

    /** Returns the number of keys, in constant time. Thread-safe. */
    public long keyCount() {
        try (View view = generations.acquire()) {
            return view.hasIndex() ? view.index().count(KeyRange.ALL, Moment.NOW) : 0;
        }
    }

    /**
     * Measures the keys with a prefix. Visits all their versions in memory, and reads no value. Thread-safe.
     *
     * @param writesAfter only events after this revision, and after the compact revision, count as recent writes
     * @param hasTime is called after every few thousand versions; if it returns false, the result is incomplete
     */
    public StoreUsage usage(UsageQuery query, long writesAfter, BooleanSupplier hasTime) {
        try (View view = generations.acquire()) {
            return UsageScan.run(view, query, writesAfter, hasTime);
        }
    }

    /** Returns the numbers of applied operations. */
    public AppliedCounts appliedCounts() {
        return writer.counts;
    }

    /** Returns the oldest revision that can be read; −1 before the first compaction. */
    public long compactRevision() {
        return writer.compactRevision();
    }

    /** Completes when this node's engine has removed all data that a compaction at this revision releases. */
    public CompletableFuture<Void> physicalCompaction(long revision) {
        return generations.current().compaction().removedBefore(revision);
    }

    /**
     * Sets whether the disk is nearly full. As long as it is, the store returns the disk space of deleted data after
     * each compaction, whatever the cost. It also does so once when the value changes to true. Thread-safe.
     */
    public void spaceIsShort(boolean isShort) {
        boolean before = diskPressure.isHigh();
        diskPressure.setHigh(isShort);
        if (isShort && !before) {
            reclaimSpace();
        }
    }

    /** Sets an action that runs on a thread of this store each time disk space of deleted data was returned. */
    public void whenSpaceIsReclaimed(Runnable action) {
        diskPressure.whenReclaimed(action);
    }

    /**
     * Returns the disk space of deleted data to the file system, like etcd's defragmentation. Reads and writes
     * continue. Versions that no compaction has released stay.
     *
     * @return whether this succeeded; if not, the disk has too little free space or a long read keeps the data, and the
     *     store tries again later
     */
    public CompletableFuture<Boolean> reclaimSpace() {
        return generations.current().compaction().reclaimSpace();
    }

    /** Returns the means to apply commands in bounded memory, whatever the size of their responses. */
    public DeferredResponses responses() {
        return responses;
    }

    /** Returns the remaining times of the leases. */
    public LeaseTimes leases() {
        return leases;
    }

    /** Returns the keys that are attached to a lease, in order. Thread-safe. */
    public List<Bytes> keysOfLease(long id) {
        List<Bytes> keys = new ArrayList<>();
        forEachKeyOfLease(id, keys::add);
        return keys;
    }

    /** Runs an action for each key that is attached to a lease, in order. Thread-safe. */
    public void forEachKeyOfLease(long id, Consumer<Bytes> action) {
        try (View view = generations.acquire()) {
            LeaseTable.forEachKey(view.index(), id, action);
        }
    }

    /**
     * Checks that a user may renew a lease. The work grows with the user's permissions, not with the number of keys.
     * Thread-safe.
     *
     * @throws KvException with {@link KvError#PERMISSION_DENIED}
     */
    public void requireWritableLease(long id, Access user) {
        if (!user.isRoot()) {
            try (View view = generations.acquire()) {
                LeaseTable.requireWritable(view.index(), leases.find(id), user);
            }
        }
    }

    /**
     * Returns the IDs of the leases, without those of other users that have no key. Thread-safe.
     *
     * @throws KvException with {@link KvError#PERMISSION_DENIED} unless the user may read the keys of all leases
     */
    public List<Long> leasesFor(Access user) {
        if (user.isRoot()) {
            return leases.ids();
        }
        try (View view = generations.acquire()) {
            return leases.ids().stream()
                    .filter(id -> {
                        Lease lease = leases.find(id);
                        return lease != null && LeaseTable.isListed(view.index(), lease, user);
                    })
                    .toList();
        }
    }

    /** Returns the alarms that were raised and not disarmed, ordered by type and member. Thread-safe. */
    public List<Alarm> alarms() {
        return tables.alarms();
    }

    /** Returns the users, roles and permissions that apply now. They are at least as new as the data. Thread-safe. */
    public AuthState auth() {
        return tables.auth();
    }

    /** Returns the facts for a later restore or recovery, and the effects of the latest one. Thread-safe. */
    public RestoreState restoreState() {
        return tables.restore();
    }

    /** Returns the watches, which deliver the changes of this store in order. */
    public Watches watches() {
        return watches;
    }

    /** Returns the size of this node's data on disk in bytes. */
    public long sizeBytes() {
        return generations.ask(Engine::sizeBytes);
    }

    /** Returns an estimate of how many of those bytes are in use. */
    public long sizeInUseBytes() {
        return generations.ask(Engine::sizeInUseBytes);
    }

    /**
     * Returns the heap that the keys with their versions, the leases, alarms, users and roles take. Each key counts
     * with its deletion, so only a compaction lowers it, and no deletion raises it. Stop proposing additions when it
     * reaches the limit of the {@link #memory}. Thread-safe.
     */
    public long indexBytes() {
        return writer.indexBytes();
    }

    /** Returns the part of {@link #indexBytes} that is not history, so that no compaction frees it. Thread-safe. */
    public long liveIndexBytes() {
        return writer.liveIndexBytes();
    }

    /** Returns the shares of the heap for this store. */
    public IndexMemory memory() {
        return generations.memory();
    }

    /** Returns the measures of the history. */
    public StoreHistory history() {
        return history;
    }

    /**
     * Returns the heap that the deletions at the compact revision take in addition to {@link #indexBytes}. Watches can
     * still get them, until the next compaction. Thread-safe.
     */
    public long keptDeletionBytes() {
        return generations.current().views().keptBytes();
    }

    /** Runs an action on the thread of the first read that finds damaged data, or at once if one has. */
    public void whenDamaged(Consumer<EngineException> action) {
        generations.whenDamaged(action);
    }

    /** Returns a hash of the applied state, which is equal on all nodes. Reads all data. Thread-safe. */
    public long stateHash() {
        return hashes().ofState(_ -> {}).hash();
    }

    /** Returns the newest position at which the nodes compare their keys; null if none was applied since the start. */
    public @Nullable StateMark newestMark() {
        return writer.newestMark();
    }

    /** Returns the hashes of this store, to compare nodes. */
    public StoreHashes hashes() {
        return new StoreHashes(generations);
    }

    /**
     * Makes all applied commands durable. This is not needed for correctness, because the log is replayed after a
     * crash. Call it only on the applying thread.
     */
    public void flush() {
        writer.flush();
    }

    /**
     * Waits for all reads and for a command that is being applied (which can hang with the disk), then flushes and
     * closes the data. Commands after the last {@code batchApplied} are discarded; the log still has them.
     */
    @Override
    public void close() {
        generations.current().engine().endWaiting();
        writer.close();
    }

    @Override
    public boolean sharesSnapshotFiles() {
        return true;
    }
}
