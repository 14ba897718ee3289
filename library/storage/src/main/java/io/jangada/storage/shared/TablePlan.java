package io.jangada.storage.shared;

import io.jangada.storage.format.GroupTable;
import io.jangada.storage.format.TableRow;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Decides which groups each {@link GroupTable} contains. Not thread-safe.
 *
 * <p>A table has the groups of its own write and of the previous one, so each change is in two tables. It has further
 * recent groups up to {@link #CHEAP_ROWS}. Complete tables are as frequent as their size permits.
 */
final class TablePlan {
    /** About as many rows as fit into the block that each table needs in any case. */
    private static final int CHEAP_ROWS = 64;
    /** The log grows by this multiple of a complete table before it gets the next one. */
    private static final int GROWTH = 16;

    private final Set<ReplicaLog> all = new LinkedHashSet<>();
    /** The replicas that have changed since the record {@link #recentFrom}, the latest last. Includes removed ones. */
    private final Set<ReplicaLog> recent = new LinkedHashSet<>();

    private final byte[] buffer = new byte[TableRow.MAX_BYTES];
    private long recentFrom;
    private long lastReplica;
    private long bytesUntilComplete;
    private boolean lastWasComplete;
    private long segmentOfLastComplete;
    private long segmentOfPreviousComplete;

    TablePlan(long lastReplica, long nextSequence) {
        this.lastReplica = lastReplica;
        // A table that starts at the first record would count as complete.
        this.recentFrom = Math.max(GroupTable.ALL + 1, nextSequence);
    }

    /** Returns the replicas that exist, also unfinished ones. */
    Set<ReplicaLog> replicas() {
        return all;
    }

    long newReplicaNumber() {
        return ++lastReplica;
    }

    /** Records the first change of a replica in the current write. */
    void changed(ReplicaLog replica) {

        recent.remove(replica);
        recent.add(replica);
    }

    /** Returns the maximum length of the next table, even if one more replica changes or is added before it. */
    int maxSize() {
        return GroupTable.maxSize(Math.max(all.size(), recent.size()) + 1);
    }

    /** Makes the next table complete. */
    void requestComplete() {
        bytesUntilComplete = 0;
    }

    boolean lastWasComplete() {
        return lastWasComplete;
    }

    /** Returns the first segment that must stay, so that two complete tables exist. */
    long firstNeededSegment() {
        return segmentOfPreviousComplete;
    }

    /** Returns the table for the end of a write with this number of bytes. */
    GroupTable.Encoded next(long writeBytes) {
        bytesUntilComplete -= writeBytes;
        return all.size() <= CHEAP_ROWS || bytesUntilComplete <= 0 ? complete() : tableOf(recentFrom, recent);
    }

    GroupTable.Encoded complete() {
        return tableOf(GroupTable.ALL, all);
    }

    private GroupTable.Encoded tableOf(long from, Set<ReplicaLog> replicas) {
        byte[][] rows = new byte[replicas.size()][];
        int next = 0;
        for (ReplicaLog replica : replicas) {
            rows[next++] = replica.row(buffer);
        }
        return new GroupTable.Encoded(from, lastReplica, rows);
    }

    /** Records that a table with this sequence number and length is durable in this segment. */
    void written(GroupTable.Encoded table, long sequence, long bytes, long segment) {
        lastWasComplete = table.isComplete();
        if (lastWasComplete) {
            bytesUntilComplete = GROWTH * bytes;
            segmentOfPreviousComplete = segmentOfLastComplete;
            segmentOfLastComplete = segment;
        } else {
            bytesUntilComplete -= bytes;
        }
        Iterator<ReplicaLog> oldest = recent.iterator();
        while (recent.size() > CHEAP_ROWS) {
            ReplicaLog replica = oldest.next();
            if (replica.changed || replica.changedWith == sequence) {
                break;
            }
            recentFrom = replica.changedWith + 1;
            oldest.remove();
        }
    }
}
