package io.jangada.kv.mvcc;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays the removal of compacted events for a short time while watches have not delivered them. Otherwise, a
 * compaction right after a change would end a watch that was up to date. Only for the thread of the compaction.
 */
public final class WatchGrace {
    /** Long enough for a busy server to serve its watches, and short enough for a physical compaction to wait. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final LongSupplier oldestNeeded;
    private final LongSupplier nanoClock;
    private boolean waiting;
    private long deadline;

    /** @param oldestNeeded returns the first revision that a watch has not delivered and can still get */
    public WatchGrace(LongSupplier oldestNeeded, LongSupplier nanoClock) {
        this.oldestNeeded = oldestNeeded;
        this.nanoClock = nanoClock;
    }

    /** Returns whether a removal up to this compact revision must wait. */
    boolean delays(long revision) {
        boolean needed = oldestNeeded.getAsLong() <= revision;
        if (needed && !waiting) {
            deadline = nanoClock.getAsLong() + GRACE_NANOS;
        }
        waiting = needed;
        return needed && nanoClock.getAsLong() - deadline < 0;
    }

    /** Records that a removal has begun. The next one gets the whole time again. */
    void ended() {
        waiting = false;
    }
}
