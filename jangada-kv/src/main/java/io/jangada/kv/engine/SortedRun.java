package io.jangada.kv.engine;

import java.util.Arrays;

/** Consecutive entries of a {@link KeyList}, ordered by key and then by address. Immutable. */
final class SortedRun {
    private final KeyList keys;
    private final int[] entries;

    private SortedRun(KeyList keys, int[] entries) {
        this.keys = keys;
        this.entries = entries;
    }

    /** Sorts the entries from {@code first} on. */
    static SortedRun of(KeyList keys, int first) {
        int[] entries = new int[keys.size() - first];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = first + i;
        }
        new EntrySort(keys, entries).sort();
        return new SortedRun(keys.prefix(), entries);
    }

    /** Returns one run with the entries of this one and of the one that follows it. */
    SortedRun followedBy(SortedRun next) {
        int[] both = Arrays.copyOf(entries, size() + next.size());
        System.arraycopy(next.entries, 0, both, size(), next.size());
        new EntrySort(next.keys, both).merge(0, size(), both.length);
        return new SortedRun(next.keys, both);
    }

    int size() {
        return entries.length;
    }

    byte[] keyAt(int position) {
        return keys.key(entries[position]);
    }

    int addressAt(int position) {
        return keys.address(entries[position]);
    }

    /** Returns whether this run has no later change of the same key. */
    boolean isLastOfKey(int position) {
        return position + 1 == entries.length || keys.compare(entries[position], entries[position + 1]) != 0;
    }

    /** Returns the first position that is not before this key and address. */
    int search(byte[] key, int address) {
        int low = 0;
        int high = entries.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = keys.compare(entries[middle], key);
            if (order < 0 || (order == 0 && addressAt(middle) < address)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
