package io.jangada.storage.index;

import io.jangada.core.model.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * The last entries of a log while they exist only in memory. Not thread-safe.
 *
 * <p>Keeps the lists that it receives instead of copying them, so an entry needs no additional memory.
 */
final class UnwrittenEntries {
    private final List<List<Entry>> parts = new ArrayList<>();
    private int count;

    int count() {
        return count;
    }

    /** Appends these entries. The list must not change. */
    void add(List<Entry> entries) {
        parts.add(entries);
        count += entries.size();
    }

    void clear() {
        parts.clear();
        count = 0;
    }

    /** Removes the entries after this index. */
    void truncate(long after) {
        while (!parts.isEmpty() && firstOf(parts.size() - 1) > after) {
            count -= parts.remove(parts.size() - 1).size();
        }
        if (!parts.isEmpty()) {
            int part = parts.size() - 1;
            List<Entry> entries = parts.get(part);
            int keep = (int) Math.min(entries.size(), after - firstOf(part) + 1);
            parts.set(part, entries.subList(0, keep));
            count -= entries.size() - keep;
        }
    }

    /** Returns up to {@code maxEntries} entries from this one on, which must exist. */
    List<Entry> from(long index, int maxEntries) {
        List<Entry> found = new ArrayList<>();
        for (int part = partOf(index); part < parts.size() && found.size() < maxEntries; part++) {
            List<Entry> entries = parts.get(part);
            int from = (int) Math.max(0, index - firstOf(part));
            int to = (int) Math.min(entries.size(), (long) from + maxEntries - found.size());
            found.addAll(entries.subList(from, to));
        }
        return List.copyOf(found);
    }

    private int partOf(long index) {
        int low = 0;
        int high = parts.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (firstOf(middle) <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private long firstOf(int part) {
        return parts.get(part).get(0).index();
    }
}
