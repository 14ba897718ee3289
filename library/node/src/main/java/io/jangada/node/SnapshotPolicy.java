package io.jangada.node;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Decides when a node takes snapshots without a request: after a number of entries or bytes since the last one, or
 * after a time, whichever comes first. It has no effect if the state machine does not support snapshots.
 *
 * @param everyEntries the number of applied entries of all types; at least 1
 * @param everyBytes the total size of those entries in bytes; at least 1
 * @param interval the time since the first of those entries was applied; zero for no limit
 */
public record SnapshotPolicy(long everyEntries, long everyBytes, Duration interval) {
    /** Every 100,000 entries or 64 MiB, but not before the entries have half the size of the previous snapshot. */
    public static final SnapshotPolicy DEFAULT = new SnapshotPolicy(100_000, 64L << 20);

    /** Only on request. */
    public static final SnapshotPolicy ON_REQUEST = new SnapshotPolicy(Long.MAX_VALUE, Long.MAX_VALUE);

    public SnapshotPolicy {
        if (requireNonNull(interval, "interval").isNegative()) {
            throw new IllegalArgumentException("interval is " + interval + "; it must be positive, or zero for none");
        }
        if (everyEntries < 1 || everyBytes < 1) {
            throw new IllegalArgumentException("everyEntries is " + everyEntries + " and everyBytes is " + everyBytes
                    + "; both must be at least 1");
        }
    }

    /** Creates a policy that does not depend on time. */
    public SnapshotPolicy(long everyEntries, long everyBytes) {
        this(everyEntries, everyBytes, Duration.ZERO);
    }

    /** Returns a copy with another interval. */
    public SnapshotPolicy withInterval(Duration value) {
        return new SnapshotPolicy(everyEntries, everyBytes, value);
    }
}
