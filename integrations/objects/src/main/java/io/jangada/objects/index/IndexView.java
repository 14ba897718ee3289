package io.jangada.objects.index;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Bindings;
import io.jangada.objects.outcome.TableRows;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An index with the changes of one call, or of a table without a group. The lock of the rows guards it. */
public final class IndexView {
    private static final ClassValue<Boolean> IMMUTABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Bindings.isImmutable(type);
        }
    };

    /** A row that can change without a call of the table, with its value at the latest lookup. */
    private record Watched(Object row, @Nullable Object value) {}

    private final TableRows rows;
    private final IndexRule rule;
    private final IndexTree stored;

    /** The keys of the rows that were put or decoded since the latest lookup. */
    private Set<String> unseen = new HashSet<>();

    private final Map<String, Watched> watched = new HashMap<>();
    private IndexTree tree;

    /** @param stored returns the index of the stored rows, or is null if the table has no group */
    public IndexView(TableRows rows, IndexRule rule, @Nullable Supplier<IndexTree> stored) {
        this.rows = rows;
        this.rule = rule;
        this.stored = stored == null ? IndexTree.EMPTY : stored.get();
        this.tree = this.stored;
        rows.removed.forEach(this::changed);
        unseen.addAll(rows.touched.keySet());
        rows.onChange(this::changed);
    }

    private void changed(String key) {
        watched.remove(key);
        if (rows.touched.containsKey(key)) {
            unseen.add(key);
        } else {
            // The row is removed, or a query has freed its unchanged copy.
            unseen.remove(key);
            tree = tree.withRowOf(rows.contains(key) ? stored : IndexTree.EMPTY, key);
        }
    }

    /** Returns the index of the current rows. Fails if the value of a row is unknown, because it could match. */
    public IndexTree current() {
        Object _ = rows.index(); // Ends an abandoned call.
        for (Map.Entry<String, Watched> each : watched.entrySet()) {
            Object value = rule.valueOf(each.getValue().row);
            if (!Objects.equals(value, each.getValue().value)) {
                each.setValue(new Watched(each.getValue().row, value));
                tree = tree.with(each.getKey(), value, rule);
            }
        }
        for (String key : unseen) {
            Object row = requireNonNull(rows.touched.get(key)).getValue();
            Object value = rule.valueOf(row);
            tree = tree.with(key, value, rule);
            if (!IMMUTABLE.get(Bindings.classOf(row))) {
                watched.put(key, new Watched(row, value));
            }
        }
        unseen = new HashSet<>(); // A cleared set keeps its capacity, which each later lookup would traverse.
        Map.Entry<String, String> failure = tree.failures().at(0);
        if (failure != null) {
            throw rule.failure(rows.keyOf(failure.getKey()), failure.getValue());
        }
        return tree;
    }
}
