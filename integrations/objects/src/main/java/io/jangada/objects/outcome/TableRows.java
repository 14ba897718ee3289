package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one table and its views, by their stored keys. It decodes a row when it is used. That makes a read a
 * change, so the methods are synchronized for threads that only read, such as those of a parallel stream.
 */
public final class TableRows {
    /** Marks a row that exists only as an object. */
    private static final byte[] NOT_ENCODED = {};

    /** The share of a decoded key in the memory of a query, without its characters. */
    private static final int KEY_BYTES = 32;

    /** Connects a table to stored rows. */
    public interface Source {
        Object keyOf(String stored);

        Object rowOf(String stored, byte[] bytes);

        /** Called for each access, with the memory that it retains. An exception ends the access. */
        void charge(long bytes);

        /** Returns whether decoded rows are retained, so that their changes are seen. False only for listeners. */
        boolean retainsRows();

        /** Returns the query that reads the table, or null. */
        @Nullable
        QueryCall query();

        /** Returns whether a row of a query still has the value that it got from these bytes. */
        boolean isUnchanged(String stored, Object row, byte[] bytes);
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

    /** A row that exists as an object. Most calls never need the key of a row that they read. */
    public final class Decoded {
        public final String stored;

        /** True if the row was put, and not only read. */
        public final boolean isPut;

        /** The stored row that the call has read under this key, or null. */
        public final byte @Nullable [] bytes;

        private final Object value;
        private @Nullable Object key;

        private Decoded(String stored, @Nullable Object key, Object value, byte @Nullable [] bytes) {
            this.stored = stored;
            this.isPut = key != null;
            this.bytes = bytes;
            this.value = value;
            this.key = key;
        }

        public Object getKey() {
            if (key == null) {
                key = requireNonNull(source).keyOf(stored);
            }
            return key;
        }

        public Object getValue() {
            return value;
        }
    }

    /** Gets each access after it has happened, with its key or an empty one. */
    public BiConsumer<Access, String> watcher = (access, key) -> {};

    /** The keys and values that may differ from the stored ones. */
    public final Map<String, Decoded> touched = new TreeMap<>();

    /** The keys of removed rows. They may have been added again. */
    public final SortedSet<String> removed = new TreeSet<>();

    /** The keys that a query has read without their rows. Each counts once. */
    private Set<String> countedKeys = Set.of();

    private SharedTree<byte[]> index = RowMap.EMPTY.rows();
    private @Nullable Source source;
    private @Nullable Consumer<String> onChange;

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
        onChange = null;
        index = stored.rows();
        touched.keySet().forEach(key -> index = index.with(key, NOT_ENCODED));
    }

    /** Returns the current keys. The values are meaningless. */
    public synchronized SharedTree<byte[]> index() {
        charge(0);
        return index;
    }

    /** Returns whether this table shows stored rows. */
    public synchronized boolean isAttached() {
        return source != null;
    }

    /** Returns whether a row exists. Unlike {@link #index}, it also works in an abandoned call. */
    public synchronized boolean contains(String stored) {
        return index.containsKey(stored);
    }

    /** Adds a listener that gets each key whose row was put, removed, decoded or freed. It runs under the lock. */
    public synchronized void onChange(Consumer<String> listener) {
        onChange = onChange == null ? listener : onChange.andThen(listener);
    }

    private void changed(String stored) {
        if (onChange != null) {
            onChange.accept(stored);
        }
    }

    private void charge(long bytes) {
        if (source != null) {
            source.charge(bytes);
        }
    }

    public synchronized Object keyOf(String stored) {
        Decoded row = touched.get(stored);
        if (row != null) {
            return row.getKey();
        }
        Source from = requireNonNull(source);
        QueryCall query = from.query();
        if (query != null && !countedKeys.contains(stored)) {
            long cost = (long) KEY_BYTES + stored.length();
            query.charge(cost);
            countedKeys = countedKeys.isEmpty() ? new HashSet<>() : countedKeys;
            countedKeys.add(stored);
            query.freeAfterPage(cost, () -> releaseKey(stored));
        }
        return from.keyOf(stored);
    }

    private synchronized boolean releaseKey(String stored) {
        return countedKeys.remove(stored);
    }

    public synchronized @Nullable Object get(String stored) {
        charge(0);
        watcher.accept(Access.GET, stored);
        Decoded row = touched.get(stored);
        byte[] bytes = row == null ? index.get(stored) : null;
        if (row != null || bytes == null) {
            return row == null ? null : row.getValue();
        }
        Source from = requireNonNull(source);
        if (!from.retainsRows()) {
            return from.rowOf(stored, bytes);
        }
        long cost = RowMap.decodedCostOf(stored, bytes);
        from.charge(cost);
        Object value = from.rowOf(stored, bytes);
        touched.put(stored, new Decoded(stored, null, value, bytes));
        changed(stored);
        QueryCall query = from.query();
        if (query != null) {
            query.freeAfterPage(cost, () -> releaseRow(stored));
        }
        return value;
    }

    /** Removes a decoded row unless the query has changed it, and returns whether it did. */
    private synchronized boolean releaseRow(String stored) {
        Decoded row = touched.get(stored);
        byte[] bytes = index.get(stored);
        if (row == null
                || bytes == null
                || bytes.length == NOT_ENCODED.length
                || !requireNonNull(source).isUnchanged(stored, row.getValue(), bytes)) {
            return false;
        }
        touched.remove(stored);
        changed(stored);
        return true;
    }

    /** Starts a page of a scan. The returned action frees the unchanged rows that a query has read since. */
    public synchronized Runnable startPage() {
        QueryCall query = source == null ? null : source.query();
        return query == null ? () -> {} : query.startPage();
    }

    public synchronized void put(String stored, Object key, Object value) {
        Decoded previous = touched.get(stored);
        charge(previous != null ? 0 : RowMap.costOf(stored, NOT_ENCODED));
        touched.put(stored, new Decoded(stored, key, value, previous == null ? null : previous.bytes));
        boolean isNew = previous == null && !index.containsKey(stored);
        if (isNew) {
            index = index.with(stored, NOT_ENCODED);
        }
        changed(stored);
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
        changed(stored);
        watcher.accept(Access.REMOVE, stored);
        return true;
    }
}
