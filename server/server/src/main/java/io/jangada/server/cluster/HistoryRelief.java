package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.api.StorageSpace;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.StoreHistory;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.cluster.Writes.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the older half of the history before it fills the index or the disk, whatever the retention.
 *
 * <p>History may take three quarters of the space that the live data leaves. The last quarter takes the writes until
 * the compaction has freed its space. Each member applies this rule, but for its disk only if the cluster
 * {@linkplain OtherDisks needs it}. Otherwise it falls behind. Members that compact at the same time choose about the
 * same revision.
 */
public final class HistoryRelief {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryRelief.class);

    /** The history may be this many times as large as the free space. */
    private static final int HISTORY_PER_FREE = 3;

    private final RaftNode<?> node;
    private final Writes writes;
    private final KeyValueStore store;
    private final StoreHistory history;
    private final OtherDisks others;
    private final AtomicBoolean compacting = new AtomicBoolean();

    /** The time until which the store frees disk space at any cost. Only for the thread of the regular check. */
    private long reclaimUntilNanos;

    private CompletableFuture<?> survey = CompletableFuture.completedFuture(null);
    /** True while the history fills this disk, and a quorum continues without this member. */
    private volatile boolean keepsHistory;

    HistoryRelief(RaftNode<?> node, KeyValueStore store, Writes writes) {
        this.node = node;
        this.writes = writes;
        this.store = store;
        this.history = store.history();
        this.others = new OtherDisks(node, writes.requests().clock());
        this.reclaimUntilNanos = writes.requests().clock().nanoTime();
    }

    /** Compacts if that is necessary. Returns whether the disk space of compacted data is needed at once. */
    public boolean check(ScheduledExecutorService timer) {
        checkIndex(writes.quota().limitBytes(), store.indexBytes() + store.keptDeletionBytes(), timer);
        return checkDisk(this::freeDiskBytes, timer);
    }

    /** Compacts if the history leaves too little of this limit. Thread-safe. */
    void checkIndex(long limitBytes, long usedBytes, ScheduledExecutorService timer) {
        long free = limitBytes - usedBytes;
        // If the live data is at the limit, no compaction would admit a write.
        if (free < limitBytes / (HISTORY_PER_FREE + 1)
                && free * HISTORY_PER_FREE < history.indexBytes()
                && store.liveIndexBytes() < limitBytes) {
            compact(history::middleOfIndex, "the memory of the index", timer);
        }
    }

    /** Frees memory for a write that waits. Returns false if no history is left to remove. Thread-safe. */
    boolean freesIndex(ScheduledExecutorService timer) {
        boolean removable = history.isRemoving() || (canCompact() && history.indexBytes() > 0);
        if (removable) {
            compact(history::middleOfIndex, "the memory of the index", timer);
            history.hurry();
        }
        return removable;
    }

    /** Compacts if the history leaves too little disk space. Returns whether its space is needed at once. */
    boolean checkDisk(LongSupplier freeBytes, ScheduledExecutorService timer) {
        long nowNanos = writes.requests().clock().nanoTime();
        long bytes = history.mayFreeDiskSpace() ? history.diskBytes() : 0;
        if (bytes >= StoreHistory.LEAST_DISK_BYTES && freeBytes.getAsLong() < bytes / HISTORY_PER_FREE) {
            reclaimUntilNanos = nowNanos + StoreHistory.RECLAIM_NANOS;
            if (survey.isDone()) {
                survey = relieveIfNeeded(bytes, timer);
            }
            history.hurry();
        } else {
            keepsHistory = false;
        }
        return nowNanos - reclaimUntilNanos < 0;
    }

    private CompletableFuture<?> relieveIfNeeded(long historyBytes, ScheduledExecutorService timer) {
        long compacted = store.compactRevision();
        return others.needThisMember(historyBytes / HISTORY_PER_FREE, timer).thenAccept(needed -> {
            keepsHistory = !needed;
            // Another member can have compacted during the survey.
            if (needed && store.compactRevision() == compacted) {
                compact(history::middleOfDisk, "the disk", timer);
            }
        });
    }

    /** Returns whether a write that a full disk has rejected can wait for a compaction. Thread-safe. */
    boolean freesDisk() {
        return !keepsHistory && history.mayFreeDiskSpace();
    }

    /** Returns the space above that with which the node accepts commands again. */
    private long freeDiskBytes() {
        StorageSpace space = node.status().disk().space();
        // The node also counts its spare log files. If only the separate disk of the log is full, no compaction helps.
        return OtherDisks.freeBytes(Math.max(space.usableBytes(), history.usableDiskBytes()), space.reserveBytes());
    }

    private boolean canCompact() {
        return store.compactRevision() < store.revision();
    }

    private void compact(LongSupplier middle, String full, ScheduledExecutorService timer) {
        // The sizes are exact only after the previous compaction has removed its versions.
        if (compacting.get() || history.isRemoving() || !canCompact()) {
            return;
        }
        long revision = middle.getAsLong();
        if (compacting.compareAndSet(false, true)) {
            writes.submit(store.auth().ofServer(new CompactRequest(revision, false)), Kind.URGENT, timer)
                    .whenComplete((response, failure) -> {
                        compacting.set(false);
                        if (response instanceof KvResponse.Compact) {
                            LOG.info("compacted the revisions before {}, because the history fills {}", revision, full);
                        }
                    });
        }
    }
}
