package io.jangada.kv.mvcc;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Decides how much history may be removed while readers need it. A compaction unlinks rows that all views share, so
 * each reader holds the oldest revision that it may read. Thread-safe.
 */
public final class HistoryHolds {
    /** The number of open holds for each revision. */
    private final NavigableMap<Long, Integer> holds = new TreeMap<>();

    /** The holds of responses. They do not keep the history before {@link #overruled}. */
    private final NavigableMap<Long, Integer> softHolds = new TreeMap<>();

    private volatile long overruled = Long.MIN_VALUE;
    private volatile Runnable whenReleased = () -> {};
    private volatile BooleanSupplier awaited = () -> false;
    /** The oldest revision whose state and events are complete. */
    private volatile long oldest;
    /** The revision whose holds have stopped the last removal. */
    private long blocking = Long.MIN_VALUE;

    HistoryHolds(long compactRevision) {
        this.oldest = compactRevision;
    }

    /** Sets the action that runs after a hold has ended which delayed a removal. */
    void whenReleased(Runnable action) {
        whenReleased = action;
    }

    /** Sets the source of {@link #isAwaited}. */
    void awaitedIf(BooleanSupplier source) {
        awaited = source;
    }

    /** Returns whether a caller waits for a removal or for its disk space. */
    boolean isAwaited() {
        return awaited.getAsBoolean();
    }

    /** Returns the oldest revision that can be held. */
    public long oldest() {
        return oldest;
    }

    /** Keeps the state of a revision, and all events from it on. Returns false if their removal has begun. */
    public synchronized boolean tryHold(long revision) {
        if (revision < oldest) {
            return false;
        }
        holds.merge(revision, 1, Integer::sum);
        return true;
    }

    /** Keeps as much of the history from a revision on as still exists, and returns the revision that it holds. */
    public synchronized long holdFrom(long revision) {
        long held = Math.max(revision, oldest);
        holds.merge(held, 1, Integer::sum);
        return held;
    }

    /** Keeps the history from a revision on, until writes need its memory. */
    public synchronized void holdSoftly(long revision) {
        softHolds.merge(revision, 1, Integer::sum);
    }

    /** Lets removals up to this revision pass soft holds and slow watches. */
    void overrule(long revision) {
        overruled = revision;
    }

    /** Returns the revision before which readers must release the history, because writes need its memory. */
    long overruled() {
        return overruled;
    }

    /** Ends one hold. */
    public void release(long revision) {
        release(holds, revision);
    }

    /** Ends one soft hold. */
    public void releaseSoft(long revision) {
        release(softHolds, revision);
    }

    private void release(Map<Long, Integer> kind, long revision) {
        boolean delayed;
        synchronized (this) {
            delayed = kind.computeIfPresent(revision, (_, count) -> count == 1 ? null : count - 1) == null
                    && revision <= blocking;
        }
        if (delayed) {
            whenReleased.run();
        }
    }

    /** Returns the highest revision up to this one that no hold prevents a removal from reaching. */
    synchronized long reachable(long revision) {
        long reachable = holds.isEmpty() ? revision : Math.min(revision, holds.firstKey());
        if (!softHolds.isEmpty()) {
            reachable = Math.min(reachable, Math.max(softHolds.firstKey(), overruled));
        }
        blocking = reachable < revision ? reachable : Long.MIN_VALUE;
        return reachable;
    }

    /** Permits the removal up to the {@linkplain #reachable reachable} revision, and returns that revision. */
    synchronized long advanceTo(long revision) {
        oldest = Math.max(oldest, reachable(revision));
        return oldest;
    }
}
