package io.jangada.kv.engine;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Sorts entries of a {@link KeyList} by key and then by entry.
 *
 * <p>Comparing two keys costs cache misses. So each entry is packed into a number with the first bytes in which the
 * keys differ, and the numbers are sorted. Entries with the same bytes are sorted again by their next bytes.
 */
final class EntrySort {
    private static final int HEAD_BYTES = Integer.BYTES;

    /** Enough for each buffer: it has less than 2 GiB, and a change has at least 8 bytes. */
    private static final int ENTRY_BITS = 28;

    private static final int LENGTH_BITS = 3;

    /** The length of a head after which the key continues. */
    private static final int CONTINUES = HEAD_BYTES + 1;

    /** Positions whose keys have a common prefix of at least this length. */
    private record Group(int from, int to, int sharedBytes) {}

    private final KeyList keys;

    /** For each position, from the highest bits: the head, its length and the entry. */
    private final long[] packed;

    private final Deque<Group> unsorted = new ArrayDeque<>();

    private EntrySort(KeyList keys, int size) {
        this.keys = keys;
        this.packed = new long[size];
    }

    /** Returns the entries from {@code first} on in order. */
    static int[] sort(KeyList keys, int first) {
        EntrySort sort = new EntrySort(keys, keys.size() - first);
        Arrays.setAll(sort.packed, position -> (long) first + position);
        if (sort.packed.length > 1) {
            sort.unsorted.push(new Group(0, sort.packed.length, 0));
        }
        while (!sort.unsorted.isEmpty()) {
            sort.sort(sort.unsorted.pop());
        }
        int[] entries = new int[sort.packed.length];
        Arrays.setAll(entries, sort::entryAt);
        return entries;
    }

    private void sort(Group group) {
        int offset = sharedBytes(group);
        for (int i = group.from(); i < group.to(); i++) {
            packed[i] = pack(entryAt(i), offset);
        }
        Arrays.sort(packed, group.from(), group.to());
        int start = group.from();
        for (int next = start + 1; next <= group.to(); next++) {
            if (next == group.to() || headAt(next) != headAt(start)) {
                if (next - start > 1 && lengthAt(start) == CONTINUES) {
                    unsorted.push(new Group(start, next, offset + HEAD_BYTES));
                }
                start = next;
            }
        }
    }

    private int sharedBytes(Group group) {
        int first = entryAt(group.from());
        int shared = keys.length(first);
        for (int i = group.from() + 1; i < group.to() && shared > group.sharedBytes(); i++) {
            shared = keys.sharedBytes(first, entryAt(i), group.sharedBytes(), shared);
        }
        return shared;
    }

    private long pack(int entry, int offset) {
        long head = Integer.toUnsignedLong(keys.intAt(entry, offset));
        return (head << LENGTH_BITS | Math.min(keys.length(entry) - offset, CONTINUES)) << ENTRY_BITS | entry;
    }

    private int entryAt(int position) {
        return (int) packed[position] & ((1 << ENTRY_BITS) - 1);
    }

    private long headAt(int position) {
        return packed[position] >>> ENTRY_BITS;
    }

    private long lengthAt(int position) {
        return headAt(position) & ((1 << LENGTH_BITS) - 1);
    }
}
