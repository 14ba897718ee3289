package io.jangada.storage.shared;

import io.jangada.api.GroupId;
import io.jangada.storage.log.LogFiles;
import java.util.Collection;
import java.util.function.Consumer;

/** Limits the entries of all groups together, by the space of the disk. The lock of the shared log guards it. */
final class LogBudget {
    /** Entries take up to twice their size, and snapshots need space too. */
    private static final int PARTS = 4;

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

    /** Asks each group with more than an equal share to shrink, if the entries exceed the budget. */
    void check(Collection<ReplicaLog> replicas, long liveBytes, long segmentBytes) {
        long parts = files.disk().usableBytes() / PARTS + segmentBytes / PARTS;
        // On a disk that is smaller than the default reserve, the groups have smaller ones.
        long budget = parts > reserveBytes / PARTS ? parts - reserveBytes / PARTS : parts / 2;
        if (liveBytes > budget) {
            for (ReplicaLog replica : replicas) {
                if (replica.index().liveBytes() > budget / replicas.size()) {
                    shrink.accept(replica.group());
                }
            }
        }
    }
}
