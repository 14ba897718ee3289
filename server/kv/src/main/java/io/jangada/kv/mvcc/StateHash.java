package io.jangada.kv.mvcc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongConsumer;

/**
 * Computes a hash that is equal on all nodes with the same applied state, whatever engine they use and however many
 * compacted versions they have already removed. It reads all data, so it is meant for tests and for checks on request.
 */
public final class StateHash {
    private StateHash() {}

    /**
     * Returns the hash of everything in this view. Keeps one record in memory.
     *
     * @param progress receives the size in bytes of each record that was read; an exception that it throws ends the
     *     computation
     */
    public static long of(View view, LongConsumer progress) {
        Hasher hasher = new Hasher();
        hasher.add(view.meta().revision());
        hasher.add(view.meta().compactRevision());
        StateRecords.Receiver receiver = (key, value) -> {
            hasher.add(key);
            hasher.add(value);
            progress.accept((long) key.length + value.length);
        };
        try (StateRecords records = new StateRecords(view)) {
            records.sendUpTo(RecordKeys.storeEnd(), receiver);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return hasher.value();
    }
}
