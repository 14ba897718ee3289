package io.jangada.kv;

import io.jangada.api.StateSnapshot;
import io.jangada.core.model.LogPosition;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.mvcc.ApplyBatch;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.kv.mvcc.IndexRoom;
import io.jangada.kv.mvcc.LeaseTable;
import io.jangada.kv.mvcc.View;
import io.jangada.kv.watch.Watches;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the state of a {@link KeyValueStore}, whose methods describe the contracts. One thread at a time does that.
 */
final class StoreWriter {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWriter.class);
    private static final long POLL_NANOS = 1_000_000;

    private final Generations generations;
    private final DeferredResponses responses;
    private final SmallTables tables;
    private final LeaseTimes leases;
    private final Watches watches;
    private final StoreThreads threads;
    private final StoreHistory history;
    private final StateMarks marks = new StateMarks();
    final AppliedCounts counts = new AppliedCounts();
    /** The last applied entry. Its term is 0 while a store of an older program version provides only a lower bound. */
    private volatile LogPosition applied;

    private @Nullable ApplyBatch batch;

    /** True if the last batch has a command that adds to the index. */
    private boolean hasAdded;

    private boolean failed;
    private boolean restoreFailed;
    private boolean closed;

    StoreWriter(
            Generations generations,
            DeferredResponses responses,
            SmallTables tables,
            LeaseTimes leases,
            Watches watches,
            StoreThreads threads,
            StoreHistory history) {
        this.generations = generations;
        this.responses = responses;
        this.tables = tables;
        this.leases = leases;
        this.watches = watches;
        this.threads = threads;
        this.history = history;
        tables.reset(generations.current().engine());
        try (View view = generations.acquire()) {
            applied = new LogPosition(view.meta().appliedIndex(), view.meta().knownTerm());
        }
        stateReplaced();
    }

    LogPosition applied() {
        return applied;
    }

    @Nullable
    StateMark newestMark() {
        return marks.newest();
    }

    long compactRevision() {
        try (View view = generations.acquire()) {
            return view.meta().compactRevision();
        }
    }

    /** Continues with the state in the current engine. */
    private void stateReplaced() {
        try (View view = generations.acquire()) {
            leases.reset(LeaseTable.all(view.records()), tables.restore());
        }
        generations.current().compaction().removeBefore(compactRevision());
        limitCache();
        watches.changed();
    }

    /** The cache gets a quarter of the memory that the index does not use. An engine in memory needs none. */
    private void limitCache() {
        if (threads.inBackground()) {
            generations.current().views().limitCache((generations.memory().limitBytes() - heapBytes()) / 4);
        }
    }

    synchronized KvResponse apply(long index, long term, byte[] command) {
        requireUsable();
        long before = batch == null ? applied.index() : batch.meta().appliedIndex();
        if (index <= before) {
            throw new IllegalStateException(
                    "entry " + index + " was applied before: the last applied entry is " + before);
        }
        failed = true;
        KvRequest request = KvCommands.decodeEntry(index, term, command);
        KvResponse response = responses.apply(openBatch(), index, term, request);
        hasAdded = hasAdded || TxnRequests.puts(request.content());
        marks.applied(index, response.revision(), request);
        counts.count(request, response);
        failed = false;
        return response;
    }

    private ApplyBatch openBatch() {
        if (batch == null) {
            if (hasAdded && heapBytes() > generations.memory().limitBytes()) {
                makeRoom();
            }
            hasAdded = false;
            batch = new ApplyBatch(
                    generations.acquire(), tables.auth(), tables.alarms(), tables.restore(), leases::find);
        }
        return batch;
    }

    long indexBytes() {
        return generations.indexBytes() + tableBytes();
    }

    long liveIndexBytes() {
        try (View view = generations.acquire()) {
            return (view.hasIndex() ? view.index().liveBytes() : 0) + tableBytes();
        }
    }

    private long tableBytes() {
        return IndexMemory.ofTables((long) leases.count() + tables.alarms().size(), tables.auth());
    }

    private long heapBytes() {
        return indexBytes() + generations.current().views().keptBytes();
    }

    /**
     * Waits for the compaction. The member that accepted the next commands had finished it, but a member that catches
     * up applies faster than it compacts.
     */
    private void makeRoom() {
        Generation current = generations.current();
        if (threads.inBackground()) {
            CompletableFuture<Void> removed = current.compaction().removedBefore(compactRevision());
            // The hold of a later command would otherwise wait for this thread, and this thread for the hold.
            while (!removed.isDone()) {
                history.hurry();
                LockSupport.parkNanos(this, POLL_NANOS);
            }
            removed.join();
        }
        current.views().freeRemoved();
        if (heapBytes() > generations.memory().ceilingBytes()) {
            throw new EngineException("the keys and versions need more than "
                    + (heapBytes() >> 20) + " MiB of memory, which is too much for a heap of "
                    + (generations.memory().heapBytes() >> 20)
                    + " MiB. Give this member the memory of the others, and at least "
                    + IndexMemory.settingFor(heapBytes()));
        }
    }

    synchronized void batchApplied(long index, long term) {
        requireUsable();
        ApplyBatch commands = batch;
        long knownTerm = term;
        if (commands != null) {
            failed = true;
            tables.update(commands);
            generations.current().views().commit(commands, index, term);
            knownTerm = commands.meta().knownTerm();
            leases.changed(commands.leases(), commands.postponesLeases());
            leases.awaitHolders(commands.restore());
            dropBatch();
            failed = false;
            generations.current().compaction().removeBefore(commands.meta().compactRevision());
            limitCache();
            watches.changed();
        }
        // A batch without commands is not written: applying its entries again has no effect. The index reaches the
        // engine with the next batch.
        applied = new LogPosition(index, knownTerm);
    }

    private void requireUsable() {
        if (closed || failed) {
            throw new IllegalStateException(generations.place()
                    + (closed ? " is closed" : " has failed and accepts no more commands. Close it and open it again"));
        }
        generations.current().compaction().throwIfFailed();
    }

    synchronized Optional<StateSnapshot> snapshot() {
        requireBetweenRuns();
        Generation current = generations.current();
        failed = true; // The node continues after an exception, but a failed write must not be retried.
        current.catchUp(applied);
        failed = false;
        return Optional.of(new StoreSnapshot(generations.acquire(), current.engine()));
    }

    synchronized void replace(long index, long term, Generations.Replacement replacement) throws IOException {
        if (closed || !restoreFailed) { // A node undoes a rejected backup with another restore.
            requireBetweenRuns();
        }
        failed = restoreFailed = true;
        Generation old = generations.current();
        old.compaction().stop();
        old.views().freeRemoved();
        old.views().limitCache(0);
        // A watch that has missed nothing in the old state must not end because the new one is compacted.
        watches.skipToNextEvents();
        IndexRoom room = new IndexRoom(generations.memory(), heapBytes(), () -> {
            LOG.info("the snapshot does not fit next to the current index; reads fail until it is restored");
            old.views().releaseIndex();
            leases.reset(List.of(), tables.restore());
        });
        Generation fresh = generations.open(replacement.of(old.engine(), room), room);
        tables.reset(fresh.engine());
        generations.replace(fresh);
        applied = new LogPosition(index, term);
        failed = restoreFailed = false;
        stateReplaced();
    }

    private void requireBetweenRuns() {
        requireUsable();
        if (batch != null) {
            throw new IllegalStateException(
                    "batchApplied must be called after the last command and before this operation");
        }
    }

    private void dropBatch() {
        if (batch != null) {
            batch.close();
            batch = null;
        }
    }

    synchronized void flush() {
        requireUsable();
        persist();
    }

    private void persist() {
        if (batch == null) {
            generations.current().catchUp(applied);
        }
        generations.current().engine().flush();
    }

    synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        dropBatch();
        try {
            generations.current().compaction().stop();
            threads.stop().run();
            if (!failed) {
                persist();
            }
        } finally {
            generations.close();
        }
    }
}
