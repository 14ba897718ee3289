package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SpaceLevel;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.TxnRequest;
import io.jangada.server.cluster.Writes.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees disk space when the disk is nearly full or the store exceeds its quota. First the store rewrites its files
 * without deleted data. Then a new snapshot replaces older ones, which still link to the old files.
 *
 * <p>While a snapshot is written, the store keeps the data in it. So both steps are repeated until they free nothing
 * more.
 */
public final class DiskSpaceReclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceReclaimer.class);

    /** A round that changes the size of the store by less than this has freed nothing. */
    private static final long PROGRESS_BYTES = 1 << 20;

    private static final int ROUNDS_WITHOUT_PROGRESS = 3;

    /** A transaction that changes nothing. It is accepted while the disk is nearly full. */
    private static final TxnRequest NOTHING = new TxnRequest(List.of(), List.of(), List.of());

    private final RaftNode<KvResponse> node;
    private final KeyValueStore store;
    private final Writes writes;
    private final ScheduledExecutorService timer;
    /** True while a round is in progress. Each round needs a snapshot of its own. */
    private final AtomicBoolean running = new AtomicBoolean();

    private long lastSize;
    private int roundsWithoutProgress;
    private volatile boolean quotaExceeded;
    private volatile boolean historyFillsDisk;

    private DiskSpaceReclaimer(LocalMember member, ScheduledExecutorService timer) {
        this.node = member.node();
        this.store = member.store();
        this.writes = member.writes();
        this.timer = timer;
    }

    /** Starts to monitor the disk of this member. */
    public static DiskSpaceReclaimer begin(LocalMember member, ScheduledExecutorService timer) {
        DiskSpaceReclaimer relief = new DiskSpaceReclaimer(member, timer);
        member.store().whenSpaceIsReclaimed(relief::reclaimed);
        member.node().onStatusChange(status -> member.store().spaceIsShort(relief.isShort(status)));
        return relief;
    }

    /**
     * Frees the space of all compacted data, in the store, in the snapshots that link to its files, and in the log.
     *
     * @param snapshots the number of snapshots that the node keeps
     * @return whether the store could be rewritten
     */
    public static CompletableFuture<Boolean> defragment(
            LocalMember member, int snapshots, ScheduledExecutorService timer) {
        KeyValueStore store = member.store();
        long committed = member.node().status().raft().commitIndex();
        CompletableFuture<Boolean> done =
                store.physicalCompaction(store.compactRevision()).thenCompose(removed -> store.reclaimSpace());
        Duration timeout = member.limits().requestTimeout();
        for (int replaced = 0; replaced < snapshots; replaced++) {
            done = done.thenCompose(rewritten -> !rewritten
                            || member.node().status().raft().snapshotIndex() == 0
                    ? CompletableFuture.completedFuture(rewritten)
                    : member.writes()
                            .submit(NOTHING, Kind.URGENT, member.requests().deadlineAfter(timeout), timer)
                            .thenCompose(response -> snapshotWithoutLog(member.node(), committed))
                            .thenApply(snapshot -> true));
        }
        return done;
    }

    /**
     * Takes a snapshot that compacts the log up to about this index. A leader keeps the entries that a member lacks.
     */
    private static CompletableFuture<?> snapshotWithoutLog(RaftNode<?> node, long index) {
        long common = index;
        for (PeerProgress peer : node.progress()) {
            // The log can grow until the snapshot, which would remove the next entries of an unreachable member.
            boolean silent = peer.unheardForNanos() > node.settings().timing().electionTimeoutMinNanos();
            common = Math.min(common, silent ? 0 : peer.matchIndex());
        }
        long kept = Math.max(0, node.status().raft().lastIndex() - common);
        // Each of several concurrent calls adds back only its own share.
        AtomicLong share = new AtomicLong();
        changeTrailingEntries(node, entries -> entries - share.addAndGet(Math.max(0, entries - kept)));
        return node.takeSnapshot()
                .whenComplete((snapshot, failure) -> changeTrailingEntries(node, entries -> entries + share.get()));
    }

    private static void changeTrailingEntries(RaftNode<?> node, LongUnaryOperator change) {
        node.reconfigure(settings -> {
            SnapshotLimits limits = settings.snapshotLimits();
            return settings.withSnapshotLimits(
                    limits.withTrailingEntries(change.applyAsLong(limits.trailingEntries())));
        });
    }

    /** Sets whether the store exceeds its quota. */
    public void setQuotaExceeded(boolean exceeded) {
        quotaExceeded = exceeded;
        store.spaceIsShort(isShort(node.status()));
    }

    /** Sets whether history was compacted to keep the disk above its reserve. */
    public void setHistoryFillsDisk(boolean fills) {
        if (fills != historyFillsDisk) {
            historyFillsDisk = fills;
            store.spaceIsShort(isShort(node.status()));
        }
    }

    private boolean isShort(NodeStatus status) {
        return quotaExceeded || historyFillsDisk || status.disk().space().level() != SpaceLevel.AMPLE;
    }

    private void reclaimed() {
        if (!isShort(node.status()) || !running.compareAndSet(false, true)) {
            return;
        }
        long size = store.sizeBytes();
        boolean repeat = measure(size);
        LOG.info("the store has freed the disk space of deleted data and now uses {} bytes", size);
        // The node takes no second snapshot of the same entry, and the last one may still have the old files.
        writes.submit(NOTHING, Kind.URGENT, timer)
                .handle((response, failure) -> failure)
                .thenCompose(result -> node.takeSnapshot())
                .whenComplete((snapshot, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "cannot take a new snapshot, so older snapshots still keep deleted data on the disk",
                                failure);
                    }
                    running.set(false);
                    if (repeat && isShort(node.status())) {
                        reclaimAgain();
                    }
                });
    }

    private void reclaimAgain() {
        store.reclaimSpace();
    }

    /** Records the size of the store and returns whether another round may free more. */
    private synchronized boolean measure(long size) {
        boolean progress = Math.abs(size - lastSize) > PROGRESS_BYTES;
        roundsWithoutProgress = progress ? 0 : roundsWithoutProgress + 1;
        lastSize = size;
        return roundsWithoutProgress < ROUNDS_WITHOUT_PROGRESS;
    }
}
