package io.jangada.objects.index;

import io.jangada.objects.outcome.SharedTree;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable version of an index. An entry is the encoded value of a row, a zero, and the stored key of the row.
 *
 * @param keys the stored keys by their entries
 * @param entries the entries by their stored keys, so that a removal does not depend on the function of the user
 * @param failures the problems of the rows whose values are unknown, by their stored keys
 */
public record IndexTree(SharedTree<String> keys, SharedTree<String> entries, SharedTree<String> failures) {
    static final IndexTree EMPTY = new IndexTree(new SharedTree<>(), new SharedTree<>(), new SharedTree<>());

    /** Returns the number of entries with a lower value. */
    public int countBelow(String value) {
        return keys.countBelow(value);
    }

    /** Returns the number of entries with this or a lower value. */
    public int countThrough(String value) {
        return keys.countBelow(value + '\1');
    }

    /** Returns the number of entries up to and including that of this value and key. */
    public int countThrough(String value, String key) {
        return keys.countBelow(value + '\0' + key + '\0');
    }

    /** Returns the stored key of the entry at a position. */
    public String keyAt(int position) {
        return Objects.requireNonNull(keys.at(position)).getValue();
    }

    /** Returns the first two stored keys with the value of this row, or none if no other row has that value. */
    List<String> duplicatesOf(String key) {
        String entry = entries.get(key);
        if (entry == null) {
            return List.of();
        }
        String value = valueIn(entry, key);
        int first = countBelow(value);
        return countThrough(value) - first < 2 ? List.of() : List.of(keyAt(first), keyAt(first + 1));
    }

    /** Returns the first two stored keys that have the same value, or none. */
    List<String> firstDuplicates() {
        String previous = null;
        for (Map.Entry<String, String> each : keys.entrySet()) {
            String value = valueIn(each.getKey(), each.getValue());
            if (value.equals(previous)) {
                return duplicatesOf(each.getValue());
            }
            previous = value;
        }
        return List.of();
    }

    private static String valueIn(String entry, String key) {
        return entry.substring(0, entry.length() - key.length() - 1);
    }

    /** Returns a copy in which a row has this result of {@link IndexRule#valueOf}. */
    IndexTree with(String key, @Nullable Object value, IndexRule rule) {
        if (value instanceof Throwable failure) {
            return withEntry(key, null, failure.toString());
        }
        try {
            return withEntry(key, value == null ? null : rule.encoder().apply(value) + '\0' + key, null);
        } catch (RuntimeException e) {
            return withEntry(key, null, e.toString());
        }
    }

    /** Returns a copy in which a row has the same value as in another version. */
    IndexTree withRowOf(IndexTree other, String key) {
        return withEntry(key, other.entries.get(key), other.failures.get(key));
    }

    private IndexTree withEntry(String key, @Nullable String entry, @Nullable String failure) {
        String previous = entries.get(key);
        if (Objects.equals(previous, entry) && Objects.equals(failures.get(key), failure)) {
            return this;
        }
        SharedTree<String> others = previous == null ? keys : keys.with(previous, null);
        return new IndexTree(
                entry == null ? others : others.with(entry, key),
                entries.with(key, entry),
                failures.with(key, failure));
    }
}
