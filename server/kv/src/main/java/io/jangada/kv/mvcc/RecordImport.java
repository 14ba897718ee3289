package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.Row;
import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fills an empty engine from the records of a stream, or from those of a store with the format 1 to 4.
 *
 * <p>These records have the versions in key order, and then the events. The import writes each value when it arrives.
 * It keeps the version in memory until its event shows the position within the revision. Changes after the revision of
 * the state are left out: they are parts of a batch that a crash has interrupted.
 */
final class RecordImport {
    private static final Comparator<Row> BY_KEY = Comparator.comparing(Row::key).thenComparingLong(Row::mod);
    /** A version from before the compact revision has no event. Its sub is this number plus its slot. */
    private static final int FIRST_FREE_SUB = 1 << 30;

    private final Meta meta;
    private final BatchParts parts;
    private final IndexRoom room;
    /** The replaced versions in the order of their arrival, and the current ones. The sub of all is unknown. */
    private final List<Row> versions = new ArrayList<>();

    private final List<Row> current = new ArrayList<>();
    /** The positions in {@code versions} whose event has arrived. */
    private final BitSet written = new BitSet();

    private int slots;

    /** The memory of the versions that this import holds, and that of the index after it. */
    private long heldBytes;

    private long indexBytes;
    private boolean sorted;

    RecordImport(Engine engine, Meta meta, IndexRoom room) {
        this.meta = meta;
        this.room = room;
        this.parts = new BatchParts(engine);
    }

    /**
     * Adds the next record, which has passed {@link RecordCheck}.
     *
     * @throws IllegalArgumentException if it contradicts the earlier ones
     */
    void add(byte[] key, byte[] value) {
        indexBytes += IndexMemory.ofRecord(key, value, meta.compactRevision());
        if (!room.make(Math.max(heldBytes, indexBytes))) {
            return; // The remaining records are only counted, so that the error has the whole size.
        }
        switch (key[0]) {
            case RecordKeys.CURRENT -> addVersion(current, RecordKeys.nameOf(key), value);
            case RecordKeys.HISTORY -> {
                if (StateRecords.isNeeded(
                        Version.mod(value), RecordKeys.revisionOfHistory(key), meta.compactRevision())) {
                    addVersion(versions, RecordKeys.keyOfHistory(key), value);
                }
            }
            case RecordKeys.EVENT -> addEvent(RecordKeys.revisionOf(key), RecordKeys.subOf(key), value);
            case RecordKeys.LEASED_KEY -> {} // each version names its lease
            default -> {
                parts.batch().put(key, value);
                parts.added((long) key.length + value.length);
            }
        }
    }

    private void addVersion(List<Row> list, Bytes key, byte[] version) {
        if (Version.mod(version) > meta.revision()) {
            return;
        }
        Bytes value = Version.value(version);
        Bytes known = knownKey(list, key);
        heldBytes += Index.VERSION_BYTES + (known == null ? Index.bytesOfKey(key.length()) : 0);
        Row row = Row.version(
                (known == null ? key : known).array(),
                new Row.Place(Version.mod(version), 0, slots++),
                Version.create(version),
                Version.version(version),
                Version.lease(version),
                value.length());
        list.add(row);
        RowRecords.putValue(parts.batch(), row, value);
        parts.added(value.length());
    }

    /** Returns the equal key of an earlier version, or null. Versions share their key, as they do in the index. */
    private @Nullable Bytes knownKey(List<Row> list, Bytes key) {
        if (!list.isEmpty() && list.get(list.size() - 1).key().equals(key)) {
            return list.get(list.size() - 1).key();
        }
        int found = Collections.binarySearch(current, Row.deletion(key.array(), 0, 0), Comparator.comparing(Row::key));
        return found < 0 ? null : current.get(found).key();
    }

    private void addEvent(long revision, int sub, byte[] event) {
        if (revision < meta.compactRevision() || revision > meta.revision()) {
            return;
        }
        Row deletion = Row.deletion(RecordKeys.nameOf(event).array(), revision, sub);
        if ((event[0] & StateRecords.DELETION) != 0) {
            write(deletion);
            return;
        }
        sort();
        int position = written.nextClearBit(firstFrom(deletion));
        if (position >= versions.size() || BY_KEY.compare(versions.get(position), deletion) != 0) {
            throw new IllegalArgumentException("the put " + sub + " of revision " + revision + " has no version");
        }
        written.set(position);
        write(withSub(versions.get(position), sub));
    }

    /** The sort is stable, so versions of one key and revision stay in the order of their events. */
    private void sort() {
        if (!sorted) {
            sorted = true;
            versions.addAll(current);
            current.clear();
            versions.sort(BY_KEY);
        }
    }

    private int firstFrom(Row wanted) {
        // This order never finds a match, so the search returns the place before all equal versions.
        return -1 - Collections.binarySearch(versions, wanted, (row, other) -> BY_KEY.compare(row, other) < 0 ? -1 : 1);
    }

    private static Row withSub(Row row, int sub) {
        Row.Place place = new Row.Place(row.mod(), sub, row.slot());
        return Row.version(row.key().array(), place, row.create(), row.version(), row.lease(), row.valueBytes());
    }

    private void write(Row row) {
        parts.added(RowRecords.put(parts.batch(), row));
    }

    /** Writes the remaining records. Call this after the last {@link #add}. */
    void finish(int streamVersion) {
        room.require(Math.max(heldBytes, indexBytes));
        sort();
        for (int i = written.nextClearBit(0); i < versions.size(); i = written.nextClearBit(i + 1)) {
            write(withSub(versions.get(i), FIRST_FREE_SUB + versions.get(i).slot()));
        }
        meta.writeFirst(parts.batch(), streamVersion);
        parts.write();
    }
}
