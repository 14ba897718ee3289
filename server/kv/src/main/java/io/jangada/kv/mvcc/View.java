package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Snapshot;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the store after some batch, with its log position and revisions. It is reference-counted: close
 * it exactly once for each time it was acquired.
 */
public final class View implements Snapshot, HistoryLayout.Holder {
    private final Snapshot snapshot;
    private final Meta meta;
    private final HistoryLayout history;
    private final NewestVersions newest;
    private final Runnable whenFree;
    private final AtomicInteger holders = new AtomicInteger(1);

    View(Snapshot snapshot, Meta meta, HistoryLayout history, NewestVersions newest, Runnable whenFree) {
        this.snapshot = snapshot;
        this.meta = meta;
        this.history = history;
        this.newest = newest;
        this.whenFree = whenFree;
    }

    public Meta meta() {
        return meta;
    }

    @Override
    public HistoryLayout history() {
        return history;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] cached = newest.get(key, meta.revision());
        return cached != null ? cached : snapshot.get(key);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return snapshot.scan(from, to);
    }

    /** Adds a holder. Returns false if the view has already been released. */
    boolean hold() {
        while (true) {
            int now = holders.get();
            if (now == 0) {
                return false;
            }
            if (holders.compareAndSet(now, now + 1)) {
                return true;
            }
        }
    }

    @Override
    public void close() {
        int left = holders.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("a view of the key-value store was closed twice");
        }
        if (left == 0) {
            snapshot.close();
            whenFree.run();
        }
    }
}
