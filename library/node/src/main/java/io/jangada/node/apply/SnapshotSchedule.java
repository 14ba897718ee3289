package io.jangada.node.apply;

import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.Entry;
import io.jangada.node.SnapshotPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Counts entries, bytes and time for a {@link SnapshotPolicy}. Only for the thread of the {@link Applier}. */
final class SnapshotSchedule {
    /** The defaults of a node and of a group on a host. */
    private static final List<SnapshotPolicy> DEFAULTS =
            List.of(SnapshotPolicy.DEFAULT, new SnapshotPolicy(10_000, 4 << 20));

    private final boolean linksFiles;
    private volatile SnapshotPolicy policy = SnapshotPolicy.ON_REQUEST;
    private long countedFrom;
    private long bytes;
    private boolean intervalRuns;
    private long intervalStartNanos;
    private long deadlineNanos = Long.MAX_VALUE;

    SnapshotSchedule(boolean linksFiles) {
        this.linksFiles = linksFiles;
    }

    /** Changes the policy. Thread-safe. */
    void setPolicy(SnapshotPolicy value) {
        policy = value;
    }

    void applied(Entry entry) {
        bytes += entry.index() > countedFrom ? entry.weight() : 0;
    }

    /** Starts to count after this index. */
    void restart(long index) {
        countedFrom = index;
        bytes = 0;
        intervalRuns = false;
        deadlineNanos = Long.MAX_VALUE;
    }

    /** Updates the deadline, and returns whether a snapshot of this index is due. */
    boolean check(long index, Clock clock, SnapshotStore store) {
        SnapshotPolicy current = policy;
        deadlineNanos = Long.MAX_VALUE;
        if (index > countedFrom && !current.interval().isZero()) {
            long nowNanos = clock.nanoTime();
            if (!intervalRuns) {
                intervalRuns = true;
                intervalStartNanos = nowNanos;
            }
            // A limit, because the sum must not overflow.
            long length = Math.min(TimeUnit.NANOSECONDS.convert(current.interval()), Long.MAX_VALUE / 4);
            if (nowNanos - intervalStartNanos >= length) {
                return true;
            }
            deadlineNanos = intervalStartNanos + length;
        }
        boolean counted = index - countedFrom >= current.everyEntries() || bytes >= current.everyBytes();
        return counted && (!isDefault(current) || bytes >= leastBytes(store, linksFiles));
    }

    /** Returns whether the policy permits snapshots, and one would free a fair part of the space that it takes. */
    boolean isWorthwhile(SnapshotStore store) {
        return !policy.equals(SnapshotPolicy.ON_REQUEST) && bytes > leastBytes(store, true);
    }

    private static boolean isDefault(SnapshotPolicy policy) {
        return DEFAULTS.contains(policy.withInterval(Duration.ZERO));
    }

    /**
     * Returns half the size of the newest snapshot, so that snapshots write at most twice as much as commands (thesis
     * §5.1.2). A snapshot of linked files costs only its new files.
     */
    private static long leastBytes(SnapshotStore store, boolean filesAreFree) {
        return store.newest()
                .filter(meta -> !(meta.inFiles() && filesAreFree))
                .map(meta -> meta.sizeBytes() / 2)
                .orElse(0L);
    }

    /** Returns the end of the interval, or {@code Long.MAX_VALUE} if none runs or a snapshot is already due. */
    long deadlineNanos() {
        return deadlineNanos;
    }
}
