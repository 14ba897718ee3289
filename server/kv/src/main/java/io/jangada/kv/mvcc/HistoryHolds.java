package io.jangada.kv.mvcc;

import java.util.NavigableMap;
import java.util.TreeMap;

/** Determines how much history may be removed while responses still need it. Not thread-safe. */
final class HistoryHolds {
    /** The number of open holds for each compact revision. */
    private final NavigableMap<Long, Integer> holds = new TreeMap<>();

    private long compactRevision;

    /** Records a compact revision and returns the revision before which changes may be removed. */
    long removableBefore(long revision) {
        compactRevision = Math.max(compactRevision, revision);
        return holds.isEmpty() ? compactRevision : holds.firstKey();
    }

    /** Adds a hold at the compact revision and returns that revision. */
    long add() {
        holds.merge(compactRevision, 1, Integer::sum);
        return compactRevision;
    }

    /** Removes a hold and returns whether it may have delayed a removal. */
    boolean remove(long revision) {
        holds.computeIfPresent(revision, (unused, count) -> count == 1 ? null : count - 1);
        return revision < compactRevision;
    }
}
