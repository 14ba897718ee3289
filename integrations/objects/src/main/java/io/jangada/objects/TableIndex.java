package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.index.IndexRule;
import io.jangada.objects.index.IndexTree;
import io.jangada.objects.index.IndexView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index that finds the rows of a {@link Table} by a value. Declare it as a field of the state, after its table.
 *
 * <pre>{@code
 * final class Shop {
 *     final Table<Long, User> users = new Table<>();
 *     final TableIndex<String, Long, User> byEmail = users.unique(user -> user.email);
 *     final TableIndex<String, Long, User> byCity = users.index(user -> user.city);
 * }
 * }</pre>
 *
 * <ul>
 *   <li>A value has one of the types of a table's key, and the same order. Rows with equal values are in the order of
 *       their keys. The index omits the rows for which the function returns null.
 *   <li>A lookup sees all changes that its command or query has made before it, also those inside mutable rows.
 *   <li>A stream decodes rows as it reaches them. Later changes do not affect it, except that it skips removed rows.
 *   <li>The rows are those of the table, so their changes are stored.
 * </ul>
 *
 * @param <I> the indexed value
 * @param <K> the key of the table
 * @param <V> the row
 */
public final class TableIndex<I, K, V> {
    final Table<K, V> table;
    final Function<? super V, ?> function;
    private IndexRule rule;
    private @Nullable Supplier<IndexTree> stored;
    private @Nullable IndexView view;

    TableIndex(Table<K, V> table, Function<? super V, ?> function, boolean isUnique) {
        this.table = table;
        this.function = requireNonNull(function, "function");
        this.rule = new IndexRule("of this table", isUnique, row -> function.apply((V) row), Table::stored);
    }

    IndexRule named(String name) {
        return new IndexRule(name, rule.isUnique(), rule.function(), rule.encoder());
    }

    /** Makes this index show stored rows, with the rule that has indexed them. */
    void attach(IndexRule shared, Supplier<IndexTree> ofStoredRows) {
        rule = shared;
        stored = ofStoredRows;
        view = null;
    }

    private IndexTree tree() {
        synchronized (table.rows) {
            if (view == null) {
                view = new IndexView(table.rows, rule, stored);
            }
            return view.current();
        }
    }

    /**
     * Returns the key and the row with this value, or null if no row has it.
     *
     * @throws IllegalStateException if several rows have the value
     */
    public Map.@Nullable Entry<K, V> get(I value) {
        List<Map.Entry<K, V>> rows = find(value).limit(2).toList();
        if (rows.size() > 1) {
            throw new IllegalStateException("The index " + rule.name() + " has the value " + value + " for the rows "
                    + rows.getFirst().getKey() + " and " + rows.getLast().getKey() + ". Use find to get all of them");
        }
        return rows.isEmpty() ? null : rows.getFirst();
    }

    /** Returns the keys and rows with this value. */
    public Stream<Map.Entry<K, V>> find(I value) {
        IndexTree tree = tree();
        String encoded = encode(value);
        return rows(tree, tree.countBelow(encoded), tree.countThrough(encoded), false);
    }

    /** Returns the number of rows with this value. It decodes none of them. */
    public int count(I value) {
        IndexTree tree = tree();
        String encoded = encode(value);
        return tree.countThrough(encoded) - tree.countBelow(encoded);
    }

    /**
     * Returns the keys and rows in a range of values, in ascending order.
     *
     * @param from the lowest value, or null for no limit
     * @param to the first value above the range, or null for no limit
     */
    public Stream<Map.Entry<K, V>> range(@Nullable I from, @Nullable I to) {
        return range(from, to, false);
    }

    /** Returns the keys and rows of {@link #range}, in descending order. */
    public Stream<Map.Entry<K, V>> descendingRange(@Nullable I from, @Nullable I to) {
        return range(from, to, true);
    }

    private Stream<Map.Entry<K, V>> range(@Nullable I from, @Nullable I to, boolean descending) {
        IndexTree tree = tree();
        int start = from == null ? 0 : tree.countBelow(encode(from));
        return rows(tree, start, to == null ? tree.keys().size() : tree.countBelow(encode(to)), descending);
    }

    /**
     * Returns all keys and rows that follow this value and key, in ascending order. Use it to continue the result of an
     * earlier call. The row need not exist.
     */
    public Stream<Map.Entry<K, V>> after(I value, K key) {
        IndexTree tree = tree();
        return rows(
                tree,
                tree.countThrough(encode(value), Table.stored(key)),
                tree.keys().size(),
                false);
    }

    private String encode(I value) {
        return Table.stored(requireNonNull(value, "An index has no null values. Look up another value"));
    }

    private Stream<Map.Entry<K, V>> rows(IndexTree tree, int start, int end, boolean descending) {
        return IntStream.range(start, end)
                .mapToObj(i -> table.entryIfPresent(tree.keyAt(descending ? start + (end - 1 - i) : i)))
                .filter(Objects::nonNull);
    }
}
