package io.jangada.core.role;

import io.jangada.core.log.WriteStream;
import io.jangada.core.model.DiskStall;

/**
 * Detects a disk that hangs without an error.
 *
 * <p>A leader can commit with the disks of others, and its heartbeats need no disk. So with a hanging disk it would
 * stay the leader, but could answer no client. Therefore writes have a deadline: after it, a leader steps down, and the
 * node neither votes nor starts elections until the disk continues.
 */
final class DiskMonitor {
    private final WriteStream writes;
    private long patienceNanos;
    private final DiskSpace space;
    private long seenSequence;
    private long progressAtNanos;

    DiskMonitor(WriteStream writes, DiskSpace space, long patienceNanos, long nowNanos) {
        this.writes = writes;
        this.patienceNanos = patienceNanos;
        this.space = space;
        this.seenSequence = writes.persistedSequence();
        this.progressAtNanos = nowNanos;
    }

    /** Updates the time of the last progress. Called at the start of each step, and after a write has completed. */
    void observe(long nowNanos) {
        if (writes.persistedSequence() != seenSequence || !writes.isPending()) {
            seenSequence = writes.persistedSequence();
            progressAtNanos = nowNanos;
        }
    }

    /** Returns whether writes are pending and none has completed before the deadline. */
    boolean hangs(long nowNanos) {
        return writes.isPending() && nowNanos - progressAtNanos >= patienceNanos;
    }

    /** Returns the time at which the disk hangs unless a write completes; {@link Long#MAX_VALUE} if none is pending. */
    long hangsAtNanos() {
        return writes.isPending() ? progressAtNanos + patienceNanos : Long.MAX_VALUE;
    }

    DiskStall stall(long nowNanos) {
        return hangs(nowNanos) ? new DiskStall(nowNanos - progressAtNanos, writes.pendingBatches()) : DiskStall.NONE;
    }

    DiskSpace space() {
        return space;
    }

    void setPatienceNanos(long value) {
        patienceNanos = value;
        space.setPauseNanos(value);
    }
}
