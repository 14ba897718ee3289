package io.jangada.kv;

import io.jangada.kv.mvcc.Views;

/** Decides which program versions can read the files of a store. Results, hashes and backups do not depend on it. */
public final class StoreFormat {
    private static final long LEAST_PERIOD_LENGTH = 1_024;

    private volatile boolean periods;
    private long fixedLength;
    private long flushes = -1;

    StoreFormat() {}

    /**
     * Stores the history of later commands in periods of revisions, so that the cost of a change does not grow with the
     * history. Thread-safe.
     *
     * <p>Program versions without this method then reject the store and the files of its snapshots, permanently. Call
     * it after each start, when all members have a version with this method.
     */
    public void usePeriods() {
        periods = true;
    }

    /** Uses periods of this length, whatever the engine does. For tests. */
    void usePeriods(long length) {
        fixedLength = length;
    }

    /** Starts a period with each new file of the engine, so that files do not overlap. Call this between batches. */
    void update(Generation generation) {
        Views views = generation.views();
        long now = generation.engine().flushes();
        if (fixedLength > 0) {
            views.startPeriod(fixedLength);
        } else if (views.hasPeriods() ? now != flushes : periods) {
            flushes = now;
            views.startPeriod(LEAST_PERIOD_LENGTH);
        }
    }
}
