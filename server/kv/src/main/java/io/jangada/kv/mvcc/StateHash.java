package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import java.util.function.LongConsumer;

/**
 * Computes a hash that is equal on all nodes with the same applied state, whatever engine they use and however many
 * compacted versions they have already removed. It reads all data, so it is meant for tests and for checks on request.
 */
public final class StateHash {
    private final Hasher hasher = new Hasher();
    private final LongConsumer progress;

    private StateHash(LongConsumer progress) {
        this.progress = progress;
    }

    /**
     * Returns the hash of everything in this view. Keeps one record in memory.
     *
     * @param progress receives the size in bytes of each record that was read; an exception that it throws ends the
     *     computation
     */
    public static long of(View view, LongConsumer progress) {
        StateHash hash = new StateHash(progress);
        Meta meta = view.meta();
        hash.hasher.add(meta.revision());
        hash.hasher.add(meta.compactRevision());
        long oldest = meta.compactRevision();
        hash.addAll(view.scan(RecordKeys.currentBegin(), RecordKeys.currentEnd()));
        try (Cursor history = view.history().scan(view, RecordKeys.historyBegin(), RecordKeys.historyEnd(), oldest)) {
            while (history.next()) {
                byte[] key = history.key();
                byte[] version = history.value();
                if (Version.isNeeded(key, version, oldest)) {
                    hash.add(key, version);
                }
            }
        }
        hash.addAll(view.scan(RecordKeys.event(Math.max(oldest, 0), 0), RecordKeys.eventEnd()));
        hash.addAll(view.scan(RecordKeys.leaseBegin(), RecordKeys.storeEnd()));
        return hash.hasher.value();
    }

    private void addAll(Cursor records) {
        try (records) {
            while (records.next()) {
                add(records.key(), records.value());
            }
        }
    }

    private void add(byte[] key, byte[] value) {
        hasher.add(key);
        hasher.add(value);
        progress.accept((long) key.length + value.length);
    }
}
