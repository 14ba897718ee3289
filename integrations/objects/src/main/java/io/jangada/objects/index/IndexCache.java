package io.jangada.objects.index;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.SharedTree;
import io.jangada.objects.outcome.TableSet;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one table, for any version of its rows. Thread-safe.
 *
 * <p>It derives each result from a previous one and the rows that differ. A result depends only on the rows and their
 * defaults, so the choice of the previous one affects only the time. Commands and queries each continue from their own,
 * because uncommitted changes separate their versions.
 */
public final class IndexCache {
    /** Stored rows with their indexes, in the order of the rules. Immutable. */
    private static final class Version {
        final SharedTree<byte[]> rows;
        final Defaults defaults;
        final IndexTree[] trees;

        Version(SharedTree<byte[]> rows, Defaults defaults, IndexTree[] trees) {
            this.rows = rows;
            this.defaults = defaults;
            this.trees = trees;
        }
    }

    public final Binding.OfTable table;
    public final List<IndexRule> rules;
    private final Version empty;
    private volatile Version committed;

    /** Weak, because the latest query can have used an old version. */
    private volatile WeakReference<@Nullable Version> ofQueries = new WeakReference<>(null);

    private volatile @Nullable Version ofCommands;
    private volatile boolean hadCommand;

    public IndexCache(Binding.OfTable table, List<IndexRule> rules) {
        this.table = table;
        this.rules = rules;
        this.empty = new Version(
                new SharedTree<>(),
                Defaults.NONE,
                rules.stream().map(rule -> IndexTree.EMPTY).toArray(IndexTree[]::new));
        this.committed = empty;
    }

    private SharedTree<byte[]> rowsIn(TableSet data) {
        return data.table("." + table.name).rows();
    }

    /** Builds the indexes of the committed data, and releases all other versions that are not in use. */
    public void advance(TableSet data, Defaults defaults) {
        committed = derive(startOfQuery(rowsIn(data)), rowsIn(data), defaults, () -> {});
        ofQueries.clear();
        if (!hadCommand) {
            ofCommands = null;
        }
        hadCommand = false;
    }

    /** Releases all versions. */
    public void clear() {
        committed = empty;
        ofQueries.clear();
        ofCommands = null;
    }

    private Version startOfQuery(SharedTree<byte[]> rows) {
        Version latest = committed;
        return latest.rows == rows ? latest : Objects.requireNonNullElse(ofQueries.get(), latest);
    }

    /**
     * Returns the indexes of this data, in the order of the rules.
     *
     * @param stop throws an exception if the caller is abandoned
     */
    public List<IndexTree> treesOf(TableSet data, Defaults defaults, boolean isCommand, Runnable stop) {
        SharedTree<byte[]> rows = rowsIn(data);
        Version start = isCommand && committed.rows != rows
                ? Objects.requireNonNullElse(ofCommands, committed)
                : startOfQuery(rows);
        Version result = derive(start, rows, defaults, stop);
        if (isCommand && !rows.isEmpty()) {
            ofCommands = result;
            hadCommand = true;
        } else if (result != start && !rows.isEmpty()) {
            ofQueries = new WeakReference<>(result);
        }
        return Arrays.asList(result.trees);
    }

    private Version derive(Version previous, SharedTree<byte[]> rows, Defaults defaults, Runnable stop) {
        if (rows.isEmpty()) {
            return empty;
        } else if (previous.rows == rows && previous.defaults == defaults) {
            return previous;
        }
        Version start = defaults.includes(previous.defaults) ? previous : empty;
        IndexTree[] trees = start.trees.clone();
        rows.forEachDifference(start.rows, key -> {
            update(trees, key, rows.get(key), defaults);
            // The interrupt of an abandoned call can have made a function fail, so the result must not be cached.
            stop.run();
        });
        if (start.defaults != defaults) {
            // A new default can make a row readable.
            for (IndexTree tree : start.trees) {
                tree.failures().keySet().forEach(key -> update(trees, key, rows.get(key), defaults));
            }
            stop.run();
        }
        return new Version(rows, defaults, trees);
    }

    private void update(IndexTree[] trees, String key, byte @Nullable [] bytes, Defaults defaults) {
        Object row = bytes == null ? null : rowOf(bytes, defaults);
        for (int i = 0; i < trees.length; i++) {
            trees[i] = trees[i].with(key, row == null ? null : rules.get(i).valueOf(row), rules.get(i));
        }
    }

    /** Returns a decoded row, or the reason why this release cannot read it. */
    private Object rowOf(byte[] bytes, Defaults defaults) {
        try {
            return requireNonNull(new BindingScope(BindingScope.Use.RESULT, defaults)
                    .readPart(table.rows, BindingScope.parse(bytes, 0), table.field.getName() + "[]"));
        } catch (UnstorableException e) {
            return e;
        }
    }

    /**
     * Fails if changes of this table add a duplicate, or a row without a value. The problems that the rows had before
     * do not count, so that commands can repair them one by one.
     */
    public void checkChanges(List<IndexTree> before, List<TableSet.Change> changes, Defaults defaults) {
        IndexTree[] after = before.toArray(IndexTree[]::new);
        changes.forEach(change -> update(after, change.key(), change.value(), defaults));
        for (int i = 0; i < after.length; i++) {
            IndexRule rule = rules.get(i);
            for (TableSet.Change change : changes) {
                String key = change.key();
                String failure = after[i].failures().get(key);
                if (failure != null && !before.get(i).failures().containsKey(key)) {
                    throw rule.failure(table.keys.decode(key), failure);
                } else if (rule.isUnique()
                        && !Objects.equals(
                                after[i].entries().get(key),
                                before.get(i).entries().get(key))
                        && !after[i].duplicatesOf(key).isEmpty()) {
                    Object value = rule.valueOf(rowOf(requireNonNull(change.value()), defaults));
                    throw duplicate(rule, after[i].duplicatesOf(key), value, "Use another value");
                }
            }
        }
    }

    /** Fails if one of these indexes has a duplicate, or a row without a value. Takes linear time. */
    public void checkRows(TableSet data, Defaults defaults, Predicate<IndexRule> selected) {
        List<IndexTree> trees = treesOf(data, defaults, false, () -> {});
        for (int i = 0; i < trees.size(); i++) {
            IndexRule rule = rules.get(i);
            Map.Entry<String, String> failure = trees.get(i).failures().at(0);
            if (failure != null && selected.test(rule)) {
                throw rule.failure(table.keys.decode(failure.getKey()), failure.getValue());
            }
            List<String> keys =
                    rule.isUnique() && selected.test(rule) ? trees.get(i).firstDuplicates() : List.of();
            if (!keys.isEmpty()) {
                Object value = rule.valueOf(rowOf(requireNonNull(rowsIn(data).get(keys.getFirst())), defaults));
                throw duplicate(rule, keys, value, "Declare it with index, correct the rows, and then use unique");
            }
        }
    }

    private UnstorableException duplicate(IndexRule rule, List<String> keys, @Nullable Object value, String remedy) {
        String problem = "The index " + rule.name() + " is unique, but the rows " + table.keys.decode(keys.getFirst())
                + " and " + table.keys.decode(keys.getLast()) + " both have the value " + value;
        // The cause marks a problem of stored values, which a later command can have corrected.
        return new UnstorableException(problem + ". " + remedy, new IllegalStateException(problem));
    }
}
