package io.jangada.kv.mvcc;

import io.jangada.core.model.LogPosition;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.ValueCache;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides the current view of the store. All readers share it, so a read needs no snapshot of its own and sees data
 * and revision of the same moment. Each batch replaces it. Thread-safe.
 */
public final class Views {
    /** The memory that a batch frees in the index after a compaction, in addition to twice its own. */
    private static final int FREED_PER_BATCH = 256 << 10;

    private final Engine engine;
    private final View.Owner owner;

    /** Guards changes of {@code current} together with their write. Readers never take it: a write can hang. */
    private final Object lock = new Object();

    private volatile @Nullable View current;
    /** The events before this revision are removed from the engine. */
    private volatile long removedBefore;

    private volatile Freed freed = new Freed(0, 0, 0);

    private final AtomicInteger open = new AtomicInteger();

    /** Completes when the last view is closed. The current one stays open until no more readers are accepted. */
    private final CompletableFuture<Void> allClosed = new CompletableFuture<>();

    /** The part of {@link Index#addedBytes} that compactions have freed, and that of {@link #keptBytes}. */
    private record Freed(long bytes, long keptBytes, long diskBytes) {}

    /** Reads the index of a store with the current format. An empty engine gets its first records. */
    public Views(Engine engine, IndexRoom room, Consumer<EngineException> whenDamaged) {
        this.engine = engine;
        Meta meta = Meta.load(engine);
        Index index;
        try (Snapshot state = engine.snapshot()) {
            index = RowRecords.load(state, meta, room);
        }
        RowRecords.deleteAfter(engine, meta.revision());
        if (meta.isEmpty()) {
            Batch first = new Batch();
            meta.writeFirst(first, Meta.FIRST_FORMAT);
            engine.write(first);
        }
        this.owner = new View.Owner(
                engine.place(),
                new HistoryHolds(meta.compactRevision()),
                new ValueCache(),
                whenDamaged,
                this::closedOne);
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

    /** Returns a number that rises by one with each event. */
    long events() {
        try (View view = acquireOpen()) {
            return view.index().log().end();
        }
    }

    ValueCache values() {
        return owner.values();
    }

    /** Limits the memory of the values that clients have read. Only for the applying thread. */
    public void limitCache(long bytes) {
        values().limit(bytes);
    }

    /** Returns the memory of a view's index that no compaction has freed, without {@link #keptBytes}. */
    public long indexBytes(View view) {
        Freed now = freed;
        return view.hasIndex() ? Math.max(0, view.index().addedBytes() - now.bytes() - now.keptBytes()) : 0;
    }

    /** Returns the memory of the deletions at the revision of the last removal, which watches can still get. */
    public long keptBytes() {
        return freed.keptBytes();
    }

    /** Returns the disk space of a view's replaced versions and deletions that no compaction has removed. */
    public long historyDiskBytes(View view) {
        return view.hasIndex() ? Math.max(0, view.index().replacedDiskBytes() - freed.diskBytes()) : 0;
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
                for (long at = before.index().log().end(); at < index.log().end(); at++) {
                    values().remove(index.log().get(at).replaced());
                }
                long added = index.addedBytes() - before.index().addedBytes();
                // Only the applying thread changes the index, so a compaction leaves this step to it.
                index.removeBefore(removedBefore, FREED_PER_BATCH + 2 * added);
                replace(commands.meta(), index);
            }
        }
    }

    /** Frees the memory of all removed events at once. Only for the applying thread, between two batches. */
    public void freeRemoved() {
        try (View view = acquireOpen()) {
            if (!view.hasIndex()) {
                return;
            }
            Index index = view.index().copy();
            index.removeBefore(removedBefore, Long.MAX_VALUE);
            synchronized (lock) {
                replace(view.meta(), index);
            }
        }
    }

    /** Makes all further reads of keys fail, and waits until the earlier ones have ended. Stop the compaction first. */
    public void releaseIndex() {
        try (View view = acquireOpen()) {
            synchronized (lock) {
                replace(view.meta(), null);
            }
        }
        while (open.get() > 1) {
            LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(10));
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

    /** Records that all changes before this revision were removed from the engine. Only for the compaction's thread. */
    void removedBefore(long revision, VersionRemoval removal) {
        removedBefore = revision;
        freed = new Freed(
                freed.bytes() + removal.freedBytes(), removal.keptBytes(), freed.diskBytes() + removal.dataBytes());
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

    private void replace(Meta meta, @Nullable Index index) {
        View old = current;
        current = newView(meta, index);
        if (old != null) {
            old.close();
        }
    }

    private View newView(Meta meta, @Nullable Index index) {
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
