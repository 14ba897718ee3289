package io.jangada.node.request;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides how long commands stay in the {@link Inbox} to form a batch. A batch costs each member a message, a write and
 * a sync, whatever its size.
 *
 * <p>Commands wait while the leader writes the previous batch, because their own write could not begin earlier. They
 * also wait while the node delivers results, because clients often respond with their next commands. They never wait on
 * an idle node, if they fill a batch, or longer than {@link #MAX_WAIT_NANOS} after the previous batch.
 */
public final class CommandBatching {
    static final long MAX_WAIT_NANOS = 5_000_000;

    /** Larger batches save little, and the disk would be idle while they are collected. */
    static final long FULL_BYTES = 128 << 10;

    private final AtomicLong queuedBytes = new AtomicLong();
    private boolean afterFirstBatch;
    private long untilNanos;
    /** True if the loop runs a turn at {@link #untilNanos} at the latest. */
    private volatile boolean timed;

    private volatile boolean writing;
    private volatile boolean delivering;

    /** Counts the weight of commands that enter the queue, or that leave it if it is negative. Thread-safe. */
    public void addBytes(long bytes) {
        queuedBytes.addAndGet(bytes);
    }

    /** Returns the weight of the queued commands. Thread-safe. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    /** Returns whether the queued commands wait for more. Thread-safe. */
    boolean waits() {
        return timed && (writing || delivering) && queuedBytes.get() < FULL_BYTES;
    }

    /** Records that the applier begins to deliver results. */
    public void beginDelivery() {
        delivering = true;
    }

    /** Records the end of the delivery. Returns whether commands may have waited for it. */
    boolean endDelivery() {
        delivering = false;
        return timed;
    }

    /** Records that the loop has taken a batch. */
    public void taken(long nowNanos) {
        // Rare commands form no batches, so they need no timer.
        timed = afterFirstBatch && nowNanos - untilNanos < MAX_WAIT_NANOS;
        afterFirstBatch = true;
        untilNanos = nowNanos + MAX_WAIT_NANOS;
    }

    /** Records the state of the loop, which must check the queue afterwards. */
    public void update(boolean leaderWrites, long nowNanos) {
        if (timed) {
            writing = leaderWrites;
            timed = untilNanos - nowNanos > 0;
        }
    }

    /** Ends all waiting, because the loop runs no further turns. */
    public void stop() {
        timed = false;
    }

    /** Returns the time of the next {@link #update} at the latest. */
    public long deadlineNanos() {
        return timed ? untilNanos : Long.MAX_VALUE;
    }
}
