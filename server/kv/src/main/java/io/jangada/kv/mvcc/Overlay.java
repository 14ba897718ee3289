package io.jangada.kv.mvcc;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.engine.Snapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace with changes that have not been written to the engine yet. The commands of a batch see each other's
 * changes through it. Not thread-safe.
 *
 * <p>A command can change more data than fits into memory. {@link #writeIfLarge} therefore writes the changes of keys
 * early. Until the batch is complete, readers do not see them, and {@link PartialChanges} can revert them.
 */
final class Overlay implements Keyspace, HistoryLayout.Holder, AutoCloseable {
    /** Marks a deleted entry; compared by identity. */
    private static final byte[] DELETED = new byte[0];

    /** The approximate memory that a change needs in addition to its key and its value. */
    private static final int OVERHEAD_BYTES = 100;

    private final Views views;
    /** The states after the changes that were written early. Iterations can still use earlier ones. */
    private final List<Snapshot> states = new ArrayList<>();

    private Keyspace base;
    private NavigableMap<byte[], byte[]> changes = new TreeMap<>(Arrays::compareUnsigned);

    /** Replaced versions and events that are newer than {@code changes}. Commands seldom read them. */
    private Batch unsorted = new Batch();

    private long bytes;

    /** Creates an overlay without changes. The views write the changes of large commands. */
    Overlay(Keyspace base, Views views) {
        this.base = base;
        this.views = views;
    }

    @Override
    public HistoryLayout history() {
        return views.history();
    }

    void put(byte[] key, byte[] value) {
        set(key, value);
    }

    /** Adds a replaced version or an event. */
    void append(byte[] key, byte[] value) {
        unsorted.put(key, value);
        bytes += key.length + value.length + OVERHEAD_BYTES;
    }

    /** Prepares an access to the records from one key to another. */
    private void sortIfNeeded(byte[] from, byte[] to) {
        if (unsorted.size() > 0 && RecordKeys.touchesHistory(from, to)) {
            for (int i = 0; i < unsorted.size(); i++) {
                changes.put(unsorted.keyAt(i), requireNonNull(unsorted.valueAt(i)));
            }
            unsorted = new Batch();
        }
    }

    private void moveUnsortedTo(Batch batch) {
        for (int i = 0; i < unsorted.size(); i++) {
            batch.put(unsorted.keyAt(i), requireNonNull(unsorted.valueAt(i)));
        }
        unsorted = new Batch();
    }

    void delete(byte[] key) {
        set(key, DELETED);
    }

    private void set(byte[] key, byte[] value) {
        sortIfNeeded(key, key);
        byte[] before = changes.put(key, value);
        bytes += before == null ? key.length + value.length + OVERHEAD_BYTES : value.length - before.length;
    }

    /**
     * Writes the changes of keys to the engine if they need much memory. Call this only when the event of each change
     * has been added.
     */
    void writeIfLarge() {
        if (bytes < views.maxBatchBytes()) {
            return;
        }
        Batch part = new Batch();
        NavigableMap<byte[], byte[]> rest = new TreeMap<>(Arrays::compareUnsigned);
        changes.forEach((key, value) -> {
            if (RecordKeys.isOfKey(key)) {
                add(key, value, part);
            } else {
                rest.put(key, value);
            }
        });
        moveUnsortedTo(part);
        part.put(RecordKeys.FORMAT, Meta.encodePartialFormat(Meta.formatOf(this), history()));
        Snapshot state = views.writePart(part);
        states.add(state);
        base = state;
        changes = rest;
        bytes = 0;
    }

    /**
     * Returns the changes that have not been written. If others were written early, they become complete with these.
     * Call it once.
     */
    Batch toBatch() {
        if (!states.isEmpty()) {
            put(RecordKeys.FORMAT, Meta.encodeFormat(Meta.formatOf(this), history()));
        }
        Batch batch = new Batch();
        changes.forEach((key, value) -> add(key, value, batch));
        moveUnsortedTo(batch);
        return batch;
    }

    private static void add(byte[] key, byte[] value, Batch batch) {
        if (value == DELETED) {
            batch.delete(key);
        } else {
            batch.put(key, value);
        }
    }

    @Override
    public void close() {
        states.forEach(Snapshot::close);
        states.clear();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        sortIfNeeded(key, key);
        byte[] changed = changes.get(key);
        if (changed != null) {
            return changed == DELETED ? null : changed;
        }
        return base.get(key);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        Cursor below = base.scan(from, to);
        if (Arrays.compareUnsigned(from, to) >= 0) {
            return below;
        }
        sortIfNeeded(from, to);
        NavigableMap<byte[], byte[]> part = changes.subMap(from, true, to, false);
        return part.isEmpty() ? below : new Merged(below, part);
    }

    /**
     * Merges the entries of the base with the changes; a change hides the entry with the same key. Changes made during
     * the iteration may or may not be visible.
     */
    private static final class Merged implements Cursor {
        private final Cursor below;
        private final List<Map.Entry<byte[], byte[]>> above;
        private int at;
        private byte @Nullable [] belowKey;
        private byte @Nullable [] key;
        private byte @Nullable [] value;

        Merged(Cursor below, NavigableMap<byte[], byte[]> above) {
            this.below = below;
            this.above = new ArrayList<>(above.entrySet());
            this.belowKey = below.next() ? below.key() : null;
        }

        @Override
        public boolean next() {
            while (true) {
                if (key != null && value == null) {
                    advanceBelow();
                }
                key = null;
                value = null;
                byte[] aboveKey = at < above.size() ? above.get(at).getKey() : null;
                byte[] lower = belowKey;
                if (aboveKey == null) {
                    key = lower;
                    return lower != null;
                }
                int order = lower == null ? 1 : Arrays.compareUnsigned(lower, aboveKey);
                if (order < 0) {
                    key = lower;
                    return true;
                }
                if (order == 0) {
                    advanceBelow();
                }
                byte[] changed = above.get(at++).getValue();
                if (changed != DELETED) {
                    key = aboveKey;
                    value = changed;
                    return true;
                }
            }
        }

        private void advanceBelow() {
            belowKey = below.next() ? below.key() : null;
        }

        @Override
        public byte[] key() {
            byte[] here = key;
            if (here == null) {
                throw new IllegalStateException("the cursor is not at an entry");
            }
            return here;
        }

        @Override
        public byte[] value() {
            byte[] here = value;
            return here != null ? here : below.value();
        }

        @Override
        public void close() {
            below.close();
        }
    }
}
