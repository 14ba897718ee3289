package io.jangada.core.read;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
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

    private record Mark(long index, long atNanos) {}

    private final long minDistanceNanos;
    private final Deque<Mark> marks = new ArrayDeque<>();

    /** Creates an empty list whose marks are at least this far apart. */
    EntryTimes(long minDistanceNanos) {
        this.minDistanceNanos = minDistanceNanos;
    }

    /** Records a new entry. Its index must be higher than all before. */
    void created(long index, long nowNanos) {
        Mark latest = marks.peekLast();
        if (latest != null && nowNanos - latest.atNanos < minDistanceNanos) {
            return;
        }
        marks.add(new Mark(index, nowNanos));
        if (marks.size() > MAX_MARKS) {
            marks.remove();
        }
    }

    /** Returns the latest known time that is not after the creation of this entry; empty if the entry is too old. */
    OptionalLong createdSince(long index) {
        for (Iterator<Mark> newest = marks.descendingIterator(); newest.hasNext(); ) {
            Mark mark = newest.next();
            if (mark.index <= index) {
                return OptionalLong.of(mark.atNanos);
            }
        }
        return OptionalLong.empty();
    }
}
