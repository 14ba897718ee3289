package io.jangada.kv;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowLog;
import io.jangada.kv.mvcc.View;
import io.jangada.kv.mvcc.Views;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Measures the replaced versions and deletions of a store, which a compaction can remove. Thread-safe. */
public final class StoreHistory {
    /** A compaction of less history frees no disk space that matters. */
    public static final long LEAST_DISK_BYTES = 4 << 20;

    /** The time in which the disk space of removed history returns. Snapshots link to the files until then. */
    public static final long RECLAIM_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Generations generations;
    private final LongSupplier nanoClock;
    private volatile long largeUntilNanos;

    StoreHistory(Generations generations, LongSupplier nanoClock) {
        this.generations = generations;
        this.nanoClock = nanoClock;
        this.largeUntilNanos = nanoClock.getAsLong();
    }

    /** Returns the memory of the history in the index. */
    public long indexBytes() {
        Views views = generations.current().views();
        try (View view = generations.acquire()) {
            return view.hasIndex()
                    ? Math.max(
                            0,
                            views.indexBytes(view)
                                    + views.keptBytes()
                                    - view.index().liveBytes())
                    : 0;
        }
    }

    /** Returns the approximate disk space of the history, before compression. */
    public long diskBytes() {
        Views views = generations.current().views();
        try (View view = generations.acquire()) {
            return views.historyDiskBytes(view);
        }
    }

    /** Returns the free space on the disk of the store; {@link Long#MAX_VALUE} for a store in memory. */
    public long usableDiskBytes() {
        return generations.ask(Engine::usableBytes);
    }

    /** Returns whether the history takes disk space that matters, or did so at a recent call of this method. */
    public boolean mayFreeDiskSpace() {
        long nowNanos = nanoClock.getAsLong();
        if (diskBytes() >= LEAST_DISK_BYTES) {
            largeUntilNanos = nowNanos + RECLAIM_NANOS;
        }
        return nowNanos - largeUntilNanos < 0;
    }

    /** Returns whether the store has not yet removed all versions that the last compaction has released. */
    public boolean isRemoving() {
        long compacted;
        try (View view = generations.acquire()) {
            compacted = view.meta().compactRevision();
        }
        return !generations.current().compaction().hasRemoved(compacted);
    }

    /**
     * Records that a write waits for the removal. After a short time, the removal ignores slow watches and responses.
     * Call this repeatedly, as long as the write waits.
     */
    public void hurry() {
        generations.current().compaction().hurry(nanoClock.getAsLong());
    }

    /** Returns the revision whose compaction frees about half of {@link #indexBytes}. Visits that half in memory. */
    public long middleOfIndex() {
        return revisionAfter(
                indexBytes() / 2,
                event -> (event.replaced() == null ? 0 : Index.VERSION_BYTES)
                        + (event.isDeletion() ? Index.bytesOfKey(event.key().length()) : 0));
    }

    /** Returns the revision whose compaction frees about half of {@link #diskBytes}. Visits that half in memory. */
    public long middleOfDisk() {
        return revisionAfter(diskBytes() / 2, event -> {
            Row replaced = event.replaced();
            return (replaced == null ? 0 : replaced.diskBytes()) + (event.isDeletion() ? event.diskBytes() : 0);
        });
    }

    /** Returns a revision after the compact revision, unless that is the current one. */
    private long revisionAfter(long bytes, ToLongFunction<Row> weight) {
        try (View view = generations.acquire()) {
            long compacted = view.meta().compactRevision();
            long revision = compacted + 1;
            RowLog log = view.index().log();
            long sum = 0;
            for (long at = log.find(new Moment(compacted, 0)); at < log.end() && sum < bytes; at++) {
                sum += weight.applyAsLong(log.get(at));
                revision = Math.max(revision, log.get(at).mod());
            }
            return Math.min(revision, view.meta().revision());
        }
    }
}
