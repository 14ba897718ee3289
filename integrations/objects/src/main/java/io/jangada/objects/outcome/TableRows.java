package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one table and its views, by their stored keys. It decodes a row when it is used. That makes a read a
 * change, so the methods are synchronized for threads that only read, such as those of a parallel stream.
 */
public final class TableRows {
    /** Marks a row that exists only as an object. */
    private static final byte[] NOT_ENCODED = {};

    /** Connects a table to stored rows. */
    public interface Source {
        Object keyOf(String stored);

        Object rowOf(String stored, byte[] bytes);

        /** Called for each access, with the memory that it retains. An exception ends the access. */
        void charge(long bytes);

        /** Returns whether decoded rows are retained, so that their changes can be stored. */
        boolean retainsRows();
    }

    /** A use of a table. {@code SEEK} depends on the order of the keys. */
    public enum Access {
        GET,
        ADD,
        REPLACE,
        REMOVE,
        SEEK,
        NEXT_AFTER_CHANGE
    }

    /** Gets each access after it has happened, with its key or an empty one. */
    public BiConsumer<Access, String> watcher = (access, key) -> {};

    /** The keys and values that may differ from the stored ones. */
    public final Map<String, Map.Entry<Object, Object>> touched = new TreeMap<>();

    /** The keys of removed rows. They may have been added again. */
    public final SortedSet<String> removed = new TreeSet<>();

    private SharedTree<byte[]> index = RowMap.EMPTY.rows();
    private @Nullable Source source;

    /**
     * Makes this table show stored rows.
     *
     * @param keepsOwnRows whether the rows that an initializer has put are added to them
     */
    public synchronized void attach(RowMap stored, Source from, boolean keepsOwnRows) {
        if (!keepsOwnRows) {
            touched.clear();
        }
        removed.clear();
        source = from;
        index = stored.rows();
        touched.keySet().forEach(key -> index = index.with(key, NOT_ENCODED));
    }

    /** Returns the current keys. The values are meaningless. */
    public synchronized SharedTree<byte[]> index() {
        charge(0);
        return index;
    }

    private void charge(long bytes) {
        if (source != null) {
            source.charge(bytes);
        }
    }

    public synchronized Object keyOf(String stored) {
        Map.Entry<Object, Object> row = touched.get(stored);
        return row != null ? row.getKey() : requireNonNull(source).keyOf(stored);
    }

    public synchronized @Nullable Object get(String stored) {
        byte[] bytes = index().get(stored);
        watcher.accept(Access.GET, stored);
        Map.Entry<Object, Object> row = touched.get(stored);
        if (row != null || bytes == null) {
            return row == null ? null : row.getValue();
        }
        Source from = requireNonNull(source);
        Object value = from.rowOf(stored, bytes);
        if (from.retainsRows()) {
            from.charge(RowMap.costOf(stored, bytes));
            touched.put(stored, Map.entry(from.keyOf(stored), value));
        }
        return value;
    }

    public synchronized void put(String stored, Object key, Object value) {
        charge(touched.containsKey(stored) ? 0 : RowMap.costOf(stored, NOT_ENCODED));
        touched.put(stored, Map.entry(key, value));
        boolean isNew = !index.containsKey(stored);
        if (isNew) {
            index = index.with(stored, NOT_ENCODED);
        }
        watcher.accept(isNew ? Access.ADD : Access.REPLACE, stored);
    }

    /** Removes a row without decoding it, and returns whether it existed. */
    public synchronized boolean remove(String stored) {
        if (!index().containsKey(stored)) {
            return false;
        }
        if (source != null && removed.add(stored)) {
            charge(RowMap.costOf(stored, NOT_ENCODED));
        }
        index = index.with(stored, null);
        touched.remove(stored);
        watcher.accept(Access.REMOVE, stored);
        return true;
    }
}
