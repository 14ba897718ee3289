package io.jangada.core.read;

import io.jangada.core.log.LongQueue;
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
    /** The index and the time of each mark. */
    private final LongQueue marks = new LongQueue();

    /** Creates an empty list whose marks are at least this far apart. */
    EntryTimes(long minDistanceNanos) {
        this.minDistanceNanos = minDistanceNanos;
    }

    /** Records a new entry. Its index must be higher than all before. */
    void created(long index, long nowNanos) {
        if (marks.size() == 0 || nowNanos - marks.get(marks.size() - 1) >= minDistanceNanos) {
            if (marks.size() == 2 * MAX_MARKS) {
                marks.remove();
                marks.remove();
            }
            marks.add(index);
            marks.add(nowNanos);
        }
    }

    /** Returns whether at least this time has passed between the two latest marks. */
    boolean followsPause(long pauseNanos) {
        int last = marks.size() - 1;
        return last > 2 && marks.get(last) - marks.get(last - 2) >= pauseNanos;
    }

    /** Returns the latest known time that is not after the creation of this entry; empty if the entry is too old. */
    OptionalLong createdSince(long index) {
        for (int at = marks.size() - 2; at >= 0; at -= 2) {
            if (marks.get(at) <= index) {
                return OptionalLong.of(marks.get(at + 1));
            }
        }
        return OptionalLong.empty();
    }
}
