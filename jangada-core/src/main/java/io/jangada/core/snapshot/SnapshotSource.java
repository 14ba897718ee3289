package io.jangada.core.snapshot;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.log.RaftLog;
import io.jangada.core.model.SnapshotMeta;

/** The snapshots of a leader, and the rule for when a follower gets one instead of entries (§7). */
public final class SnapshotSource {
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
     * lags by less than a window never has to restore its state.
     *
     * @param rejectedIndex the snapshot that the follower has rejected, or 0. It is not offered again while the log
     *     still has the entries
     */
    public boolean isNeeded(long nextIndex, long rejectedIndex) {
        if (nextIndex < log.firstIndex()) {
            return true;
        }
        SnapshotMeta newest = log.snapshot();
        if (newest == null || log.isOfWitness() || newest.index() < nextIndex || newest.index() <= rejectedIndex) {
            return false;
        }
        long average = log.averageWeight();
        long replaced = newest.index() - nextIndex + 1;
        return average > 0 && replaced > (newest.sizeBytes() + config.limits().maxInflightBytes()) / average;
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
