package io.jangada.storage.shared;

import io.jangada.api.GroupId;
import io.jangada.storage.log.LogFiles;
import java.util.Collection;
import java.util.function.Consumer;

/** Limits the entries of all groups together, by the space of the disk. The lock of the shared log guards it. */
final class LogBudget {
    /** Entries take up to twice their size, and snapshots need space too. */
    private static final int PARTS = 8;

    /** A snapshot is not worth fewer bytes of entries. */
    private static final long MIN_SHARE_BYTES = 64 << 10;

    private final LogFiles files;
    private long reserveBytes;
    private Consumer<GroupId> shrink = group -> {};

    LogBudget(LogFiles files) {
        this.files = files;
    }

    void onExcess(long reserve, Consumer<GroupId> callback) {
        reserveBytes = reserve;
        shrink = callback;
    }

    /**
     * Returns whether the entries exceed the budget, and then asks the larger groups to shrink. That includes groups
     * with less than an equal share, because others may be unable to shrink.
     */
    boolean check(Collection<ReplicaLog> replicas, long liveBytes, long segmentBytes) {
        long parts = files.disk().usableBytes() / PARTS + segmentBytes / PARTS;
        // On a disk that is smaller than the default reserve, the groups have smaller ones.
        long budget = parts > reserveBytes / PARTS ? parts - reserveBytes / PARTS : parts / 2;
        if (liveBytes > budget) {
            for (ReplicaLog replica : replicas) {
                if (replica.index().liveBytes() > Math.max(MIN_SHARE_BYTES, budget / replicas.size() / 4)) {
                    shrink.accept(replica.group());
                }
            }
        }
        return liveBytes > budget;
    }
}
