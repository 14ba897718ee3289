package io.jangada.kv;

import io.jangada.kv.mvcc.Views;

/** Decides which program versions can read the files of a store. Results, hashes and backups do not depend on it. */
public final class StoreFormat {
    /** Shorter periods are rewritten less often, but a read at an old revision must search more of them. */
    private static final long PERIOD_LENGTH = 1 << 17;

    private volatile long periodLength;

    StoreFormat() {}

    /**
     * Stores the history of later commands in periods of revisions, so that the cost of a change does not grow with the
     * history. Thread-safe.
     *
     * <p>Program versions without this method then reject the store and the files of its snapshots, permanently. Call
     * it after each start, when all members have a version with this method.
     */
    public void usePeriods() {
        usePeriods(PERIOD_LENGTH);
    }

    void usePeriods(long length) {
        periodLength = length;
    }

    /** Changes the format if necessary. Call this between two batches. */
    void update(Views views) {
        if (periodLength > 0) {
            views.usePeriods(periodLength);
        }
    }
}
