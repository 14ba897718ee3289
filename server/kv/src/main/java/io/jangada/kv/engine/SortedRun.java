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
        return new SortedRun(keys.prefix(), EntrySort.sort(keys, first));
    }

    /** Returns one run with the entries of this one and of the one that follows it. Neither may be empty. */
    SortedRun followedBy(SortedRun next) {
        int[] both = Arrays.copyOf(entries, size() + next.size());
        // Events are appended in key order.
        int left = next.keys.compare(entries[size() - 1], next.entries[0]) <= 0 ? size() : 0;
        int right = 0;
        while (left < size() && right < next.size()) {
            int target = left + right;
            both[target] = next.keys.compare(entries[left], next.entries[right]) <= 0
                    ? entries[left++]
                    : next.entries[right++];
        }
        System.arraycopy(entries, left, both, left + right, size() - left);
        System.arraycopy(next.entries, right, both, size() + right, next.size() - right);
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
