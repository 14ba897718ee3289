package io.jangada.core.read;

import java.util.OptionalLong;

/**
 * The approximate times at which a leader created the entries of its term. A node that has an entry has received a
 * message of the leader since then.
 *
 * <p>Only some entries have a mark, and only the newest {@value #MAX_MARKS} marks are kept. An entry without a mark
 * counts as created at the mark before it.
 */
final class EntryTimes {
    private static final int MAX_MARKS = 64;

    private final long minDistanceNanos;
    private final long[] indexes = new long[MAX_MARKS];
    private final long[] atNanos = new long[MAX_MARKS];
    private long marks;

    /** Creates an empty list whose marks are at least this far apart. */
    EntryTimes(long minDistanceNanos) {
        this.minDistanceNanos = minDistanceNanos;
    }

    /** Records a new entry. Its index must be higher than all before. */
    void created(long index, long nowNanos) {
        if (marks == 0 || nowNanos - atNanos[slot(marks - 1)] >= minDistanceNanos) {
            indexes[slot(marks)] = index;
            atNanos[slot(marks++)] = nowNanos;
        }
    }

    private static int slot(long mark) {
        return (int) (mark % MAX_MARKS);
    }

    /** Returns the latest known time that is not after the creation of this entry; empty if the entry is too old. */
    OptionalLong createdSince(long index) {
        for (long mark = marks - 1; mark >= Math.max(0, marks - MAX_MARKS); mark--) {
            if (indexes[slot(mark)] <= index) {
                return OptionalLong.of(atNanos[slot(mark)]);
            }
        }
        return OptionalLong.empty();
    }
}
