package io.jangada.kv.index;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next events of a range without reading the events of other keys.
 *
 * <p>The log is the cheaper source if most of its events are in the range, and the tree of keys if few are. Neither is
 * known in advance. So the search tries both in turn with a growing effort, and costs a small multiple of the cheaper
 * one.
 */
public final class EventSearch {
    private static final int FIRST_EFFORT = 64;
    /** The log is used if at least one of so many events is in the range. */
    private static final int SPARSE = 16;

    private EventSearch() {}

    /**
     * Returns the first events of a range from a moment on, in order: at most {@code limit}, and none only if there is
     * none. No compaction may remove events from that moment on meanwhile.
     */
    public static List<Row> next(Index index, KeyRange range, Moment from, int limit) {
        RowLog log = index.log();
        long position = log.find(from);
        List<Row> found = new ArrayList<>();
        for (long effort = FIRST_EFFORT; ; effort *= 4) {
            long start = position;
            while (position < log.end() && position - start < effort + (long) SPARSE * found.size()) {
                Row row = log.get(position++);
                if (range.contains(row.key())) {
                    found.add(row);
                    if (found.size() == limit) {
                        return found;
                    }
                }
            }
            if (position == log.end() || (long) SPARSE * found.size() >= effort) {
                return found;
            }
            List<Row> all = inTree(index, range, from, effort);
            if (all != null) {
                all.sort(Row.IN_TIME);
                return all.subList(0, Math.min(limit, all.size()));
            }
        }
    }

    /**
     * Returns whether a range has more than this many events from a moment on. It visits no further events, except the
     * earlier ones of the moment's revision.
     */
    public static boolean hasMoreThan(Index index, KeyRange range, Moment from, int events) {
        return inTree(index, range, from, events) == null;
    }

    /** Returns all events of the range from a moment on; null if there are more than {@code maxRows}. */
    private static @Nullable List<Row> inTree(Index index, KeyRange range, Moment from, long maxRows) {
        List<Row> all = new ArrayList<>();
        RowCursor keys = index.changedSince(range, from);
        for (Row newest = keys.next(); newest != null; newest = keys.next()) {
            for (Row row = newest; row != null && !from.follows(row); row = row.previous()) {
                if (all.size() == maxRows) {
                    return null;
                }
                all.add(row);
            }
        }
        return all;
    }
}
