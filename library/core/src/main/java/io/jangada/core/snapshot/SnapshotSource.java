package io.jangada.core.snapshot;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.log.RaftLog;
import io.jangada.core.model.SnapshotMeta;

/** The snapshots of a leader, and the rule for when a follower gets one instead of entries (§7). */
public final class SnapshotSource {
    /** The number of election timeouts for which a silent follower keeps its entries, so that it can restart. */
    private static final int SILENT_TIMEOUTS = 10;
    /** The entries for a follower may weigh this much, plus {@link #KEPT_SNAPSHOTS} times the newest snapshot. */
    private static final long KEPT_BYTES = 256L << 20;

    private static final int KEPT_SNAPSHOTS = 4;

    private final RaftLog log;
    private final long term;
    private RaftConfig config;

    public SnapshotSource(RaftConfig config, RaftLog log, long term) {
        this.config = config;
        this.log = log;
        this.term = term;
    }

    public RaftConfig config() {
        return config;
    }

    public void setConfig(RaftConfig value) {
        config = value;
    }

    public RaftLog log() {
        return log;
    }

    public long term() {
        return term;
    }

    /**
     * Returns whether a follower that needs this entry next gets a snapshot.
     *
     * <p>It must if the entry has been compacted. It also does if the snapshot is cheaper: the entries that it replaces
     * weigh more, by their recent average, than the snapshot and a full window of appends together. So a follower that
     * lags by less than a window never has to restore its state. A follower without entries always gets it: the state
     * can contain data from before the first entry.
     *
     * @param excludedIndex the newest snapshot that is not offered while the log still has the entries, or 0
     */
    public boolean isNeeded(long nextIndex, long excludedIndex) {
        if (nextIndex < log.firstIndex()) {
            return true;
        }
        SnapshotMeta newest = log.snapshot();
        if (newest == null || log.isOfWitness() || newest.index() < nextIndex || newest.index() <= excludedIndex) {
            return false;
        }
        if (nextIndex == 1) {
            return true;
        }
        long average = log.averageWeight();
        long replaced = newest.index() - nextIndex + 1;
        return average > 0 && replaced > (newest.sizeBytes() + config.limits().maxInflightBytes()) / average;
    }

    /**
     * Returns whether the log keeps the entries after this index for a follower that catches up. The limits keep a
     * follower that has stopped, or is slower than the writes, from filling the disk.
     */
    public boolean mayKeepAfter(long index, long unheardForNanos) {
        return index >= log.baseIndex()
                && unheardForNanos < SILENT_TIMEOUTS * config.timing().electionTimeoutMaxNanos()
                && (log.lastIndex() - index) * log.averageWeight()
                        <= KEPT_BYTES + KEPT_SNAPSHOTS * newest().sizeBytes();
    }

    SnapshotMeta newest() {
        SnapshotMeta newest = log.snapshot();
        if (newest == null) {
            throw new IllegalStateException("violated invariant: the log starts at entry " + log.firstIndex()
                    + ", but there is no snapshot of the entries before");
        }
        return newest;
    }

    /** Returns the pause after a chunk of this size, which limits the transfer rate. */
    long pauseNanos(int bytes) {
        return bytes * 1_000_000_000L / config.snapshots().bytesPerSecond();
    }

    /** Returns the time after which an unanswered message is repeated, and the pause after a rejection. */
    long retryNanos() {
        return config.timing().electionTimeoutMinNanos();
    }

    /** Returns whether the log still has the entry after this snapshot, so that entries can follow it. */
    boolean reachesLog(SnapshotMeta snapshot) {
        return snapshot.index() >= log.baseIndex();
    }
}
