package io.jangada.kv.engine;

/** A stable merge sort for entries of a {@link KeyList}. The JDK cannot sort integers with a comparator. */
final class EntrySort {
    private final KeyList keys;
    private final int[] entries;
    private final int[] left;
    private final int first;

    /** For each key, the eight bytes after the prefix that all share. They decide most comparisons. */
    private final long[] heads;

    /** Prepares to sort an array that contains the last entries of the list in any order. */
    EntrySort(KeyList keys, int[] entries) {
        this.keys = keys;
        this.entries = entries;
        this.left = new int[entries.length];
        this.first = keys.size() - entries.length;
        this.heads = new long[entries.length];
        int shared = Integer.MAX_VALUE;
        for (int i = 0; i < heads.length; i++) {
            shared = Math.min(shared, keys.sharedBytes(first, first + i));
        }
        for (int i = 0; i < heads.length; i++) {
            heads[i] = keys.longAt(first + i, shared);
        }
    }

    void sort() {
        for (int width = 1; width < entries.length; width *= 2) {
            for (int middle = width; middle < entries.length; middle += 2 * width) {
                merge(middle - width, middle, Math.min(middle + width, entries.length));
            }
        }
    }

    /** Merges two adjacent sorted parts, of which none is empty. */
    void merge(int from, int middle, int to) {
        if (inOrder(entries[middle - 1], entries[middle])) {
            return;
        }
        int length = middle - from;
        System.arraycopy(entries, from, left, 0, length);
        int taken = 0;
        int right = middle;
        int target = from;
        while (taken < length && right < to) {
            entries[target++] = inOrder(left[taken], entries[right]) ? left[taken++] : entries[right++];
        }
        System.arraycopy(left, taken, entries, target, length - taken);
    }

    private boolean inOrder(int one, int other) {
        int order = Long.compareUnsigned(heads[one - first], heads[other - first]);
        return order == 0 ? keys.compare(one, other) <= 0 : order < 0;
    }
}
