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
        // The JDK cannot sort integers with a comparator.
        SortedRun run = new SortedRun(keys.prefix(), entries);
        int[] scratch = new int[entries.length];
        for (int width = 1; width < entries.length; width *= 2) {
            for (int middle = width; middle < entries.length; middle += 2 * width) {
                run.merge(middle - width, middle, Math.min(middle + width, entries.length), scratch);
            }
        }
        return run;
    }

    /** Returns one run with the entries of this one and of the one that follows it. */
    SortedRun followedBy(SortedRun next) {
        int[] both = Arrays.copyOf(entries, size() + next.size());
        System.arraycopy(next.entries, 0, both, size(), next.size());
        SortedRun run = new SortedRun(next.keys, both);
        run.merge(0, size(), both.length, new int[size()]);
        return run;
    }

    /** Merges two adjacent sorted parts. Equal keys keep their order. */
    private void merge(int from, int middle, int to, int[] left) {
        if (keys.compare(entries[middle - 1], entries[middle]) <= 0) {
            return;
        }
        int length = middle - from;
        System.arraycopy(entries, from, left, 0, length);
        int taken = 0;
        int right = middle;
        int target = from;
        while (taken < length && right < to) {
            entries[target++] = keys.compare(left[taken], entries[right]) <= 0 ? left[taken++] : entries[right++];
        }
        System.arraycopy(left, taken, entries, target, length - taken);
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
