package io.jangada.node.observe;

import io.jangada.core.Raft;
import io.jangada.core.model.PeerProgress;
import java.util.List;

/**
 * The replication progress of the other members, at most one heartbeat interval old. The loop updates it; any thread
 * reads it.
 */
public final class PublishedProgress {
    private long intervalNanos;
    private volatile List<PeerProgress> latest = List.of();
    private long publishedAtNanos;

    public PublishedProgress(long intervalNanos) {
        this.intervalNanos = intervalNanos;
    }

    /** Returns the latest progress; empty if this node does not lead. */
    public List<PeerProgress> latest() {
        return latest;
    }

    /** Updates the progress if it is due. Returns whether it was. */
    public boolean update(Raft raft, boolean leads, long nowNanos) {
        if (!leads) {
            boolean changed = !latest.isEmpty();
            if (changed) {
                latest = List.of();
            }
            return changed;
        }
        if (latest.isEmpty() || nowNanos - publishedAtNanos >= intervalNanos) {
            publishedAtNanos = nowNanos;
            latest = raft.progress(nowNanos);
            return true;
        }
        return false;
    }

    public void setIntervalNanos(long value) {
        intervalNanos = value;
    }
}
