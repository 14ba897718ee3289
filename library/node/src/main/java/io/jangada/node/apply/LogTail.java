package io.jangada.node.apply;

import io.jangada.core.model.Entry;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits the size of the entries that stay in the log after a snapshot. A start reads them all, so 10,000 entries of 1
 * MB would take a long time. The size is measured from time to time, not for each entry.
 */
final class LogTail {
    /** A start reads this in less than a second. */
    static final long MAX_BYTES = 256 << 20;

    private static final long PART_BYTES = MAX_BYTES / 16;

    /** The total size of all entries up to an index. */
    private record Mark(long index, long bytes) {}

    private final Deque<Mark> marks = new ArrayDeque<>(1);
    private long bytes;

    /** Counts the next entry. */
    void add(Entry entry) {
        if (marks.isEmpty() || bytes - marks.getLast().bytes() >= PART_BYTES) {
            marks.add(new Mark(entry.index() - 1, bytes));
        }
        bytes += entry.weight();
    }

    /**
     * Returns an index up to which the log should have no entries, because the later ones have the maximum size. It is
     * 0 if they are smaller, or if their size is not known because this node has just started.
     */
    long largeBefore() {
        long before = 0;
        while (!marks.isEmpty() && bytes - marks.getFirst().bytes() > MAX_BYTES) {
            before = marks.removeFirst().index();
        }
        return before;
    }
}
