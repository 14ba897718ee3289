package io.jangada.kv.mvcc;

import io.jangada.core.model.LogPosition;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.index.Index;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides the current view of the store. All readers share it, so a read needs no snapshot of its own and sees data
 * and revision of the same moment. Each batch replaces it. Thread-safe.
 */
public final class Views {
    /** The events that a batch removes from the index after a compaction, in addition to twice its own. */
    private static final int REMOVED_PER_BATCH = 2_048;

    private final Engine engine;
    private final View.Owner owner;

    /** Guards changes of {@code current} together with their write. Readers never take it: a write can hang. */
    private final Object lock = new Object();

    private volatile @Nullable View current;
    /** The events before this revision are removed from the engine. */
    private volatile long removedBefore;

    private final AtomicLong freedBytes = new AtomicLong();
    private final AtomicInteger open = new AtomicInteger();

    /** Completes when the last view is closed. The current one stays open until no more readers are accepted. */
    private final CompletableFuture<Void> allClosed = new CompletableFuture<>();

    /** Reads the index of a store with the current format. An empty engine gets its first records. */
    public Views(Engine engine, Consumer<EngineException> whenDamaged) {
        this.engine = engine;
        Meta meta = Meta.load(engine);
        Index index;
        try (Snapshot state = engine.snapshot()) {
            index = RowRecords.load(state, meta.revision());
        }
        RowRecords.deleteAfter(engine, meta.revision());
        if (meta.isEmpty()) {
            Batch first = new Batch();
            meta.writeFirst(first, Meta.FIRST_FORMAT);
            engine.write(first);
        }
        this.owner =
                new View.Owner(engine.place(), new HistoryHolds(meta.compactRevision()), whenDamaged, this::closedOne);
        synchronized (lock) {
            current = newView(meta, index);
        }
    }

    /** Passes on a failure if its cause is damaged data. */
    void report(EngineException failure) {
        owner.report(failure);
    }

    HistoryHolds holds() {
        return owner.holds();
    }

    /** Returns the memory of the versions in a view's index that no compaction has removed. */
    public long indexBytes(View view) {
        return Math.max(0, view.index().addedBytes() - freedBytes.get());
    }

    /** Returns the current view, which the caller must close soon; null if no more readers are accepted. */
    public @Nullable View acquire() {
        while (true) {
            View view = current;
            if (view == null || view.hold()) {
                return view;
            }
        }
    }

    /**
     * Writes the commands and makes them visible to readers. The entry is the last applied one; term 0 means unknown.
     */
    public void commit(ApplyBatch commands, long appliedIndex, long appliedTerm) {
        try (View before = acquireOpen()) {
            synchronized (lock) {
                Index index = commands.writeTo(engine, appliedIndex, appliedTerm);
                long added = index.log().end() - before.index().log().end();
                // Only the applying thread changes the index, so a compaction leaves this step to it.
                index.removeBefore(removedBefore, REMOVED_PER_BATCH + 2 * added);
                replace(commands.meta(), index);
            }
        }
    }

    /** Writes only the last applied entry. */
    public void commitIndex(LogPosition applied) {
        try (View view = acquireOpen()) {
            Meta meta = view.meta().applied(applied.index(), applied.term());
            Batch batch = new Batch();
            meta.writeTo(batch);
            synchronized (lock) {
                engine.write(batch);
                replace(meta, view.index());
            }
        }
    }

    /** Returns whether {@link #markUseOfFiles} was called for this store. */
    public boolean usesFiles() {
        try (Snapshot state = engine.snapshot()) {
            return state.get(RecordKeys.USES_FILES) != null;
        }
    }

    /** Records that the snapshots of this store consist of files. */
    public void markUseOfFiles() {
        if (!usesFiles()) {
            Batch batch = new Batch();
            batch.put(RecordKeys.USES_FILES, new byte[0]);
            engine.write(batch);
        }
    }

    /** Records that all changes before this revision were removed from the engine. Only for the compaction's thread. */
    void removedBefore(long revision, long indexBytes) {
        removedBefore = revision;
        freedBytes.addAndGet(indexBytes);
    }

    View acquireOpen() {
        View view = acquire();
        if (view == null) {
            throw new IllegalStateException("the key-value store in " + engine.place() + " is closed");
        }
        return view;
    }

    /**
     * Replaces the view by one of the same state, so that the space of data that was removed meanwhile can be freed.
     */
    void refresh() {
        try (View guard = acquire()) {
            synchronized (lock) {
                View view = current;
                if (guard != null && view != null) {
                    replace(view.meta(), view.index());
                }
            }
        }
    }

    private void replace(Meta meta, Index index) {
        View old = current;
        current = newView(meta, index);
        if (old != null) {
            old.close();
        }
    }

    private View newView(Meta meta, Index index) {
        View view = new View(engine.snapshot(), meta, index, owner);
        open.incrementAndGet();
        return view;
    }

    private void closedOne() {
        if (open.decrementAndGet() == 0) {
            allClosed.complete(null);
        }
    }

    /** Accepts no more readers. The result completes when the last reader ends, on the thread of that reader. */
    public CompletableFuture<Void> retire() {
        View last;
        synchronized (lock) {
            last = current;
            current = null;
        }
        if (last != null) {
            last.close();
        }
        return allClosed;
    }
}
