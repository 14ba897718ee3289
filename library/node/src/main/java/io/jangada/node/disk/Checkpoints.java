package io.jangada.node.disk;

import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Storage;
import java.io.IOException;

/**
 * Decides when the {@link Journal} writes a {@linkplain Storage#writeCheckpoint checkpoint}. Only for its thread,
 * except {@link #committed}.
 *
 * <p>While batches follow each other, each proves the previous one durable, and a checkpoint with the commit index
 * shares the sync of a batch. Only an idle journal syncs a checkpoint alone.
 */
final class Checkpoints {
    /** The idle time before a checkpoint, and the shortest time between two that share a sync. */
    static final long DELAY_NANOS = 50_000_000;

    private final Storage storage;
    private final Clock clock;
    private volatile long commitIndex;
    /** False if no checkpoint is planned, so that a new commit index must wake the journal. */
    private volatile boolean planned;

    private long dueNanos;
    private long writtenIndex;
    private long writtenAtNanos;

    /** Plans the first checkpoint: the previous run may have ended before it had written one. */
    Checkpoints(Storage storage, Clock clock) {
        this.storage = storage;
        this.clock = clock;
        this.writtenAtNanos = clock.nanoTime();
        plan(DELAY_NANOS);
    }

    /** Records a commit index, after the batch with its entry was queued. Returns whether to wake the journal. */
    boolean committed(long index) {
        commitIndex = index;
        return !planned;
    }

    /** Returns the commit index. Read it before the queued batches, so that the storage has its entry. */
    long commitIndex() {
        return commitIndex;
    }

    /** Adds a checkpoint to batches that are about to be synced, if one is due. */
    void beforeSync(long committed, long nowNanos) throws IOException {
        if (committed > writtenIndex && nowNanos - writtenAtNanos >= DELAY_NANOS) {
            write(committed, nowNanos);
        }
    }

    /** Plans a checkpoint, or postpones the planned one. Reads the clock, because a sync may have taken long. */
    void plan(long delayNanos) {
        dueNanos = clock.nanoTime() + delayNanos;
        planned = true;
    }

    /**
     * Writes the planned checkpoint if it is due. Returns whether a sync is needed. Called in steps without batches.
     */
    boolean writeIfDue(long committed, long nowNanos) throws IOException {
        if (!planned || nowNanos - dueNanos < 0) {
            return false;
        }
        boolean written = write(committed, nowNanos);
        planned = false;
        return written;
    }

    /** Plans a checkpoint if the commit index has changed. Called at the end of a step without batches. */
    void planIfOutdated() {
        if (!planned && commitIndex > writtenIndex) {
            plan(DELAY_NANOS);
        }
    }

    /** Returns whether anything has happened since the last checkpoint. */
    boolean isOutstanding() {
        return planned || commitIndex > writtenIndex;
    }

    void writeAndSync(long committed, long nowNanos) throws IOException {
        if (write(committed, nowNanos)) {
            storage.sync();
        }
    }

    private boolean write(long committed, long nowNanos) throws IOException {
        boolean written = storage.writeCheckpoint(committed);
        writtenIndex = committed;
        writtenAtNanos = nowNanos;
        return written;
    }

    /** Returns the time of the planned checkpoint, or {@code Long.MAX_VALUE}. */
    long deadlineNanos() {
        return planned ? dueNanos : Long.MAX_VALUE;
    }
}
