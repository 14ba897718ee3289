package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Bindings;
import io.jangada.objects.json.TableKey;
import io.jangada.objects.outcome.KeySetView;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.SharedTree;
import io.jangada.objects.outcome.TableRows;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map for a field of a {@link Replicated} state. A command decodes only the rows that it uses, so its cost
 * does not depend on the size of the table.
 *
 * <pre>{@code
 * final class Bank {
 *     final Map<String, Account> accounts = new Table<>();
 * }
 * }</pre>
 *
 * <ul>
 *   <li>A row is an ordinary object or record. A change of a mutable row is stored without a call of {@link #put}.
 *   <li>A key is a string, an integer, a {@code boolean}, a {@code char}, a {@code UUID}, an {@code Instant}, a
 *       {@code Duration}, a local date or time, an enum, or a record of these. Enums are sorted by their names, records
 *       by their components, and all others in their natural order.
 *   <li>Keys and values must not be null.
 *   <li>A {@link TableIndex} finds rows by another value than their key.
 *   <li>An iterator continues after any change of the table. The range of a view is narrowed to that of its parent.
 *   <li>A table also works without a group, as in a unit test.
 *   <li>As with a {@code TreeMap}, several threads may read a table while no thread adds or removes a row.
 * </ul>
 *
 * @param <K> the key
 * @param <V> the row
 */
public final class Table<K, V> extends AbstractMap<K, V> implements NavigableMap<K, V> {
    private static final int PAGE_BYTES = 16 << 10;
    private static final ClassValue<TableKey> KEYS = new ClassValue<>() {
        @Override
        protected TableKey computeValue(Class<?> type) {
            return ObjectModel.newBindings().keyOf(type);
        }
    };

    final TableRows rows;

    /** The number of declared indexes. The start refuses one that no field of the state has. */
    int indexCount;

    /** The lowest stored key of this view, and the first one above it. */
    private final String from;

    private final @Nullable String to;
    private final boolean descending;

    /** Creates an empty table. */
    public Table() {
        this(new TableRows(), "", null, false);
    }

    private Table(TableRows rows, String from, @Nullable String to, boolean descending) {
        this.rows = rows;
        this.from = from;
        this.to = to;
        this.descending = descending;
    }

    /**
     * Returns the rows of a table as consecutive small views, so that a query can read a table of any size.
     *
     * <pre>{@code
     * for (Map<String, Account> page : Table.pages(bank.accounts)) {
     *     cents += page.values().stream().mapToLong(account -> account.cents).sum();
     * }
     * }</pre>
     *
     * <p>When the next page starts, a query frees the unchanged rows that it has first read during the previous one, in
     * any table. If it keeps such a row, that is a separate copy, which no limit counts. A command frees no rows.
     *
     * @param table a {@code Table} or a view of one, whose range and order apply
     * @throws IllegalArgumentException if the map is of another class
     */
    public static <K, V> Iterable<NavigableMap<K, V>> pages(Map<K, V> table) {
        if (!(requireNonNull(table, "table") instanceof Table<K, V> view)) {
            throw new IllegalArgumentException("Cannot divide a "
                    + table.getClass().getName() + " into pages. Pass a Table, or a view such as its subMap");
        }
        return () -> view.new Pages();
    }

    /**
     * Declares an index of this table, for a field of the state.
     *
     * @param value returns the value of a row, or null to omit the row. It must depend only on the row
     * @throws IllegalStateException if this is a view, or the table of a running command or query
     */
    public <I> TableIndex<I, K, V> index(Function<? super V, ? extends @Nullable I> value) {
        return declare(new TableIndex<>(this, value, false));
    }

    /**
     * Declares an {@linkplain #index index} in which each value has at most one row. A command that ends with a new
     * duplicate is rejected. A table without a group has no commands, and accepts duplicates.
     */
    public <I> TableIndex<I, K, V> unique(Function<? super V, ? extends @Nullable I> value) {
        return declare(new TableIndex<>(this, value, true));
    }

    private <I> TableIndex<I, K, V> declare(TableIndex<I, K, V> index) {
        if (!isWhole() || rows.isAttached()) {
            throw new IllegalStateException("Cannot declare an index on a view, or in a command or query. Declare it on"
                    + " the whole table, in the initializer of a field of the state");
        }
        indexCount++;
        return index;
    }

    @Nullable
    Entry<K, V> entryIfPresent(String stored) {
        V value = (V) rows.get(stored);
        return value == null ? null : new Row(stored, value);
    }

    static String stored(@Nullable Object key) {
        return KEYS.get(Bindings.classOf(requireNonNull(key, "key"))).encode(key);
    }

    /** Returns the lowest string above this one. */
    private static String after(String stored) {
        return stored + '\0';
    }

    boolean isWhole() {
        return to == null && from.isEmpty() && !descending;
    }

    private boolean covers(String stored) {
        return stored.compareTo(from) >= 0 && (to == null || stored.compareTo(to) < 0);
    }

    /** Returns the lowest key of this view from a bound on, or the highest one below it. Null is no bound. */
    private @Nullable String seek(@Nullable String bound, boolean upwards) {
        SharedTree<byte[]> index = rows.index();
        int position;
        if (upwards) {
            position = index.countBelow(bound == null || bound.compareTo(from) < 0 ? from : bound);
        } else {
            String limit = bound == null || (to != null && to.compareTo(bound) < 0) ? to : bound;
            position = (limit == null ? index.size() : index.countBelow(limit)) - 1;
        }
        Entry<String, byte[]> found = index.at(position);
        return found != null && covers(found.getKey()) ? found.getKey() : null;
    }

    /** Returns the next or the previous key in the order of this view. */
    private @Nullable String near(String stored, boolean forwards, boolean inclusive) {
        boolean upwards = forwards != descending;
        rows.watcher.accept(TableRows.Access.SEEK, "");
        return seek(upwards == inclusive ? stored : after(stored), upwards);
    }

    private @Nullable String end(boolean first) {
        rows.watcher.accept(TableRows.Access.SEEK, "");
        return seek(null, first != descending);
    }

    private @Nullable K keyAt(@Nullable String stored) {
        return stored == null ? null : (K) rows.keyOf(stored);
    }

    private @Nullable Entry<K, V> entryAt(@Nullable String stored) {
        return stored == null ? null : new Row(stored);
    }

    private K existingKey(@Nullable String stored) {
        if (stored == null) {
            throw new NoSuchElementException("The table has no further row");
        }
        return (K) rows.keyOf(stored);
    }

    private @Nullable Entry<K, V> poll(@Nullable String stored) {
        Entry<K, V> entry = entryAt(stored);
        if (stored != null) {
            rows.remove(stored);
        }
        return entry;
    }

    @Override
    public int size() {

        int below = to == null ? rows.index().size() : rows.index().countBelow(to);
        return Math.max(0, below - rows.index().countBelow(from));
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        String stored = stored(key);
        return covers(stored) && rows.index().containsKey(stored);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        String stored = stored(key);
        return covers(stored) ? (V) rows.get(stored) : null;
    }

    @Override
    public @Nullable V put(K key, V value) {
        String stored = stored(key);
        if (stored.length() > TableKey.MAX_CHARS) {
            throw new IllegalArgumentException(
                    "Cannot store a key of " + stored.length() + " characters. Use at most " + TableKey.MAX_CHARS);
        } else if (!covers(stored)) {
            throw new IllegalArgumentException("The key " + key + " is outside this view. Put it into the whole table");
        }
        V previous = (V) rows.get(stored);
        rows.put(stored, key, requireNonNull(value, "value"));
        return previous;
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        V previous = get(key);
        if (previous != null) {
            rows.remove(stored(key));
        }
        return previous;
    }

    @Override
    public void clear() {
        for (String stored = seek(null, true); stored != null; stored = seek(null, true)) {
            rows.remove(stored);
        }
    }

    @Override
    public Comparator<? super K> comparator() {
        Comparator<K> order = Comparator.comparing(Table::stored);
        return descending ? order.reversed() : order;
    }

    @Override
    public K firstKey() {
        return existingKey(end(true));
    }

    @Override
    public K lastKey() {
        return existingKey(end(false));
    }

    @Override
    public @Nullable Entry<K, V> firstEntry() {
        return entryAt(end(true));
    }

    @Override
    public @Nullable Entry<K, V> lastEntry() {
        return entryAt(end(false));
    }

    @Override
    public @Nullable Entry<K, V> pollFirstEntry() {
        return poll(end(true));
    }

    @Override
    public @Nullable Entry<K, V> pollLastEntry() {
        return poll(end(false));
    }

    @Override
    public @Nullable Entry<K, V> lowerEntry(K key) {
        return entryAt(near(stored(key), false, false));
    }

    @Override
    public @Nullable K lowerKey(K key) {
        return keyAt(near(stored(key), false, false));
    }

    @Override
    public @Nullable Entry<K, V> floorEntry(K key) {
        return entryAt(near(stored(key), false, true));
    }

    @Override
    public @Nullable K floorKey(K key) {
        return keyAt(near(stored(key), false, true));
    }

    @Override
    public @Nullable Entry<K, V> ceilingEntry(K key) {
        return entryAt(near(stored(key), true, true));
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        return keyAt(near(stored(key), true, true));
    }

    @Override
    public @Nullable Entry<K, V> higherEntry(K key) {
        return entryAt(near(stored(key), true, false));
    }

    @Override
    public @Nullable K higherKey(K key) {
        return keyAt(near(stored(key), true, false));
    }

    /** Returns the view of the keys above or below a key. */
    private Table<K, V> bounded(K key, boolean above, boolean inclusive) {
        String bound = above == inclusive ? stored(key) : after(stored(key));
        return above
                ? new Table<>(rows, bound.compareTo(from) > 0 ? bound : from, to, descending)
                : new Table<>(rows, from, to == null || bound.compareTo(to) < 0 ? bound : to, descending);
    }

    @Override
    public NavigableMap<K, V> headMap(K toKey, boolean inclusive) {
        return bounded(toKey, descending, inclusive);
    }

    @Override
    public NavigableMap<K, V> tailMap(K fromKey, boolean inclusive) {
        return bounded(fromKey, !descending, inclusive);
    }

    @Override
    public NavigableMap<K, V> subMap(K fromKey, boolean fromInclusive, K toKey, boolean toInclusive) {
        return tailMap(fromKey, fromInclusive).headMap(toKey, toInclusive);
    }

    @Override
    public NavigableMap<K, V> headMap(K toKey) {
        return headMap(toKey, false);
    }

    @Override
    public NavigableMap<K, V> tailMap(K fromKey) {
        return tailMap(fromKey, true);
    }

    @Override
    public NavigableMap<K, V> subMap(K fromKey, K toKey) {
        return subMap(fromKey, true, toKey, false);
    }

    @Override
    public NavigableMap<K, V> descendingMap() {
        return new Table<>(rows, from, to, !descending);
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return new KeySetView<>(
                this, () -> cursor(this::existingKey), key -> containsKey(key) && rows.remove(stored(key)));
    }

    @Override
    public NavigableSet<K> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return cursor(Row::new);
            }

            @Override
            public Spliterator<Entry<K, V>> spliterator() {
                return Spliterators.spliterator(this, Spliterator.ORDERED);
            }

            @Override
            public int size() {
                return Table.this.size();
            }
        };
    }

    @Override
    public Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return cursor(stored -> (V) requireNonNull(rows.get(stored)));
            }

            @Override
            public Spliterator<V> spliterator() {
                return Spliterators.spliterator(this, Spliterator.ORDERED);
            }

            @Override
            public int size() {
                return Table.this.size();
            }

            @Override
            public void clear() {
                Table.this.clear();
            }
        };
    }

    private <T> Iterator<T> cursor(Function<String, T> element) {
        return new Iterator<>() {
            private @Nullable String last;
            private Object keys = rows.index();

            private @Nullable String peek() {
                return last == null ? end(true) : near(last, true, false);
            }

            @Override
            public boolean hasNext() {
                return peek() != null;
            }

            @Override
            public T next() {
                String next = peek();
                if (next == null) {
                    throw new NoSuchElementException("The table has no further row");
                }
                if (keys != rows.index()) {
                    rows.watcher.accept(TableRows.Access.NEXT_AFTER_CHANGE, "");
                }
                last = next;
                return element.apply(next);
            }

            @Override
            public void remove() {
                if (last == null || !rows.remove(last)) {
                    throw new IllegalStateException("The iterator has no current row. Call next first");
                }
                keys = rows.index();
            }
        };
    }

    private final class Pages implements Iterator<NavigableMap<K, V>> {
        private final Iterator<String> keys = cursor(stored -> stored);
        private Runnable endPage = () -> {};

        @Override
        public boolean hasNext() {
            return keys.hasNext();
        }

        @Override
        public NavigableMap<K, V> next() {
            String first = keys.next();
            String last = first;
            long bytes = costOf(first);
            while (bytes < PAGE_BYTES && keys.hasNext()) {
                last = keys.next();
                bytes += costOf(last);
            }
            endPage.run();
            endPage = rows.startPage();
            return new Table<>(rows, descending ? last : first, after(descending ? first : last), descending);
        }

        private long costOf(String stored) {
            return RowMap.decodedCostOf(stored, requireNonNull(rows.index().get(stored)));
        }
    }

    /** An entry whose {@code setValue} changes the table. */
    private final class Row extends SimpleEntry<K, V> {
        private static final long serialVersionUID = 1L;

        Row(String stored) {
            this(stored, (V) requireNonNull(rows.get(stored)));
        }

        /** The row is read first, so that a query does not count its key twice. */
        private Row(String stored, V value) {
            super(existingKey(stored), value);
        }

        @Override
        public V setValue(V value) {
            replace(getKey(), value);
            return super.setValue(value);
        }
    }
}
