package io.jangada.kv.mvcc;

import io.jangada.core.model.LogPosition;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Provides the current view of the store. All readers share it, so a read needs no snapshot of its own and sees data
 * and revision of the same moment. Each batch replaces it. Thread-safe.
 */
public final class Views {
    private final Engine engine;
    private final NewestVersions newest;
    private volatile HistoryLayout history;
    private volatile long oldestRevision;
    /** Guards {@code open}, and changes of {@code current} together with the write that they belong to. */
    private final Object lock = new Object();

    private volatile @Nullable View current;
    /** True while the engine has changes that readers must not see. */
    private boolean partial;

    private int open;
    private @Nullable Runnable whenFree;

    /** Checks the format of the engine and reads its log position. An empty engine gets its first records. */
    public Views(Engine engine) {
        this.engine = engine;
        Meta meta = Meta.load(engine);
        this.newest = new NewestVersions(engine);
        try (Snapshot state = engine.snapshot()) {
            this.history = HistoryLayout.of(state);
        }
        PartialChanges.revert(engine, this, meta);
        if (meta.isEmpty()) {
            Batch first = new Batch();
            first.put(RecordKeys.FORMAT, Meta.encodeFormat(Meta.FORMAT_VERSION, history));
            first.put(RecordKeys.META, meta.encode());
            engine.write(first);
        }
        synchronized (lock) {
            partial = false;
            current = newView(meta);
        }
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
        write(commands.finish(appliedIndex, appliedTerm), commands.meta());
    }

    /** Writes only the last applied entry. */
    public void commitIndex(LogPosition applied) {
        try (View view = acquireOpen()) {
            Meta meta = view.meta().applied(applied.index(), applied.term());
            Batch batch = new Batch();
            meta.writeTo(batch);
            write(batch, meta);
        }
    }

    public boolean hasPeriods() {
        return history.hasPeriods();
    }

    /** Starts a period of the history, unless the last one is too short. Call this between two batches. */
    public void startPeriod(long leastLength) {
        try (View view = acquireOpen()) {
            long start = view.meta().revision() + 1;
            if (history.canStartAt(start, leastLength)) {
                history = history.withPeriod(start, oldestRevision);
                Batch batch = new Batch();
                batch.put(RecordKeys.FORMAT, Meta.encodeFormat(Meta.formatOf(view), history));
                batch.put(RecordKeys.HISTORY_LAYOUT, history.encode());
                write(batch, view.meta());
            }
        }
    }

    /** Records that all changes before this revision were removed from the engine. */
    void removedBefore(long revision) {
        oldestRevision = revision;
    }

    HistoryLayout history() {
        return history;
    }

    private View acquireOpen() {
        View view = acquire();
        if (view == null) {
            throw new IllegalStateException("the key-value store in " + engine.place() + " is closed");
        }
        return view;
    }

    /** Returns the size of changes from which on they are written before their batch is complete. */
    long maxBatchBytes() {
        return engine.maxBatchBytes();
    }

    /** Writes a part of a batch, which readers do not see yet, and returns the state after it. */
    Snapshot writePart(Batch part) {
        synchronized (lock) {
            partial = true;
            engine.write(part);
            newest.update(part);
            return engine.snapshot();
        }
    }

    private void write(Batch batch, Meta meta) {
        synchronized (lock) {
            engine.write(batch);
            newest.update(batch);
            partial = false;
            replace(meta);
        }
    }

    /**
     * Replaces the view by one of the same state, so that the space of data that was removed meanwhile can be freed.
     * Has no effect while a part of a batch is in the engine.
     */
    void refresh() {
        synchronized (lock) {
            View view = current;
            if (view != null && !partial) {
                replace(view.meta());
            }
        }
    }

    private void replace(Meta meta) {
        View old = current;
        current = newView(meta);
        if (old != null) {
            old.close();
        }
    }

    private View newView(Meta meta) {
        View view = new View(engine.snapshot(), meta, history, newest, this::closedOne);
        open++;
        return view;
    }

    private void closedOne() {
        Runnable action = null;
        synchronized (lock) {
            open--;
            lock.notifyAll();
            if (open == 0) {
                action = whenFree;
                whenFree = null;
            }
        }
        if (action != null) {
            action.run();
        }
    }

    /**
     * Accepts no more readers and runs the action when the last reader ends: at once, or on the thread of that reader.
     */
    public void retire(Runnable action) {
        newest.close();
        View last;
        synchronized (lock) {
            last = current;
            current = null;
            whenFree = action;
        }
        if (last != null) {
            last.close();
        }
    }

    /** Accepts no more readers and waits until the last one ends. */
    public void close() {
        newest.close();
        boolean interrupted = false;
        synchronized (lock) {
            View last = current;
            current = null;
            if (last != null) {
                last.close();
            }
            while (open > 0) {
                try {
                    lock.wait();
                } catch (InterruptedException e) {
                    // Continue to wait: closing the engine while a reader uses it would crash the process.
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
