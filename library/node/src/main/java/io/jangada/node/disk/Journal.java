package io.jangada.node.disk;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.StorageSpace;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.DiskFullException;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.step.WriteBatch;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.observe.WriteTimer;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.Mailbox;
import io.jangada.node.thread.Outbox;
import io.jangada.node.thread.Rounds;
import io.jangada.node.thread.SignalledWorker;
import io.jangada.node.thread.WorkerRunner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only writer of the log. Each step writes all batches that have queued up since the last one and makes them
 * durable with a single sync (group commit).
 *
 * <p>It also writes {@link Checkpoints}, and measures the free disk space: at most every 100 ms while it writes, once a
 * second otherwise. It reports ample space at most once a second.
 *
 * <p>A failed write or sync is final. The journal reports it and writes nothing more, because after a failed fsync the
 * kernel may have discarded the data, and a second fsync could succeed without it.
 *
 * <p>If the storage cannot allocate the space for a write, it has written nothing. The journal then reports a full
 * disk, and tries again. The core treats the waiting batches like those of a disk that hangs.
 */
public final class Journal extends SignalledWorker {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final long SPACE_INTERVAL_BUSY_NANOS = 100_000_000;
    private static final long SPACE_INTERVAL_IDLE_NANOS = 1_000_000_000;
    private static final long FULL_RETRY_NANOS = 200_000_000;
    /** The reserve in the report of a full storage that does not measure its space. */
    private static final long MIN_RESERVE_BYTES = 4 << 10;

    private final Storage storage;
    private final Inbox<?> inbox;
    private final Clock clock;
    private final WriteTimer timer;
    private final Checkpoints checkpoints;
    private final Mailbox<WriteBatch> queue = new Mailbox<>();
    private final @Nullable Runnable whenSpaceIsLow;
    private final @Nullable WorkerRunner sharedRunner;
    private final RecentDelays syncs;
    private boolean failed;
    /** The last batch that the current step has written, or 0. */
    private long lastWritten;

    /** The batch that waits for disk space, before those in the queue. */
    private @Nullable WriteBatch waiting;
    /** True if the current step has found no space for a batch or a checkpoint. */
    private boolean full;

    private boolean needsSync;
    private StorageSpace space = StorageSpace.UNLIMITED;
    private boolean measured;
    private long measuredAtNanos;
    private long reportedAtNanos;

    public Journal(Storage storage, Inbox<?> inbox, Meters meters, Clock clock) {
        this(storage, inbox, meters, clock, null, null);
    }

    /**
     * Creates the journal of a group on a host.
     *
     * @param host runs the steps if the storage shares its syncs
     * @param whenSpaceIsLow if present, an idle journal with ample space measures it only after {@link #wake}
     */
    public Journal(
            Storage storage,
            Inbox<?> inbox,
            Meters meters,
            Clock clock,
            @Nullable SharedJournal host,
            @Nullable Runnable whenSpaceIsLow) {
        super("journal");
        this.storage = storage;
        this.inbox = inbox;
        this.clock = clock;
        this.timer = new WriteTimer(meters);
        this.checkpoints = new Checkpoints(storage, clock);
        this.whenSpaceIsLow = whenSpaceIsLow;
        SharedJournal shared = storage.sharesSync() ? host : null;
        this.syncs = shared == null ? new RecentDelays() : shared.syncs();
        this.sharedRunner = shared == null ? null : shared.add(this, null, clock, Rounds.Placement.IN_ROUNDS);
    }

    /** Returns the durations of the syncs. */
    public RecentDelays syncs() {
        return syncs;
    }

    /** Returns the runner of the host's journal, or null if this journal needs its own. */
    public @Nullable WorkerRunner sharedRunner() {
        return sharedRunner;
    }

    /** Queues a batch. Called by the loop. The core's limit for uncommitted bytes bounds the queue. */
    public void submit(WriteBatch batch, Outbox outbox) {
        queue.add(batch);
        signal.raise(outbox);
    }

    /** Records that the log is committed up to this index. Called by the loop. */
    public void committed(long index, Outbox outbox) {
        if (checkpoints.committed(index)) {
            signal.raise(outbox);
        }
    }

    /** Returns whether {@link #writeLastCheckpoint} has anything to write. Call it after the last step. */
    public boolean needsLastCheckpoint() {
        return !failed && waiting == null && checkpoints.isOutstanding();
    }

    /** Writes the outstanding checkpoint after the last step. Batches that are still queued are not written. */
    public void writeLastCheckpoint() {
        // A queued reset replaces the entry that the storage has at the commit index.
        WriteBatch queued = queue.poll();
        while (queued != null && queued.base() == null) {
            queued = queue.poll();
        }
        long committed = queued == null ? checkpoints.commitIndex() : 0;
        try {
            checkpoints.writeAndSync(committed, 0);
        } catch (Throwable e) {
            LOG.warn(inGroup("cannot write the last checkpoint of the log. No entry is lost; check the disk"), e);
        }
    }

    @Override
    public long runOnce(long nowNanos) {
        WorkerRunner shared = sharedRunner;
        if (shared != null) {
            // Only a simulator calls this then.
            shared.start();
            return Long.MAX_VALUE;
        }
        writeQueued(nowNanos);
        long nextNanos = syncWritten(nowNanos, null);
        if (lastWritten > 0) {
            long endNanos = clock.nanoTime();
            syncs.add(endNanos - nowNanos, endNanos);
        }
        return nextNanos;
    }

    /** Runs the first half of a step: writes the queued batches, or a checkpoint. Returns whether it had batches. */
    boolean writeQueued(long nowNanos) {
        if (failed) {
            while (queue.poll() != null) {
                // A failed journal discards its batches.
            }
            return false;
        }
        try {
            long committed = checkpoints.commitIndex();
            lastWritten = 0;
            full = false;
            for (WriteBatch batch = nextBatch(); batch != null; batch = nextBatch()) {
                storage.write(batch);
                waiting = null;
                lastWritten = batch.sequence();
            }
            if (lastWritten > 0) {
                checkpoints.beforeSync(committed, nowNanos);
            }
            needsSync = lastWritten > 0 || checkpoints.writeIfDue(committed, nowNanos);
        } catch (DiskFullException e) {
            full = true;
            needsSync = lastWritten > 0;
        } catch (Throwable e) {
            fail(e);
        }
        if (lastWritten > 0) {
            timer.syncing();
        }
        return lastWritten > 0;
    }

    private @Nullable WriteBatch nextBatch() {
        if (waiting == null) {
            waiting = queue.poll();
            if (waiting != null) {
                timer.writing(waiting);
            }
        }
        return waiting;
    }

    /** Runs the second half of a step, and returns the time of the next step. */
    long syncWritten(long nowNanos, @Nullable Outbox outbox) {
        if (failed) {
            return Long.MAX_VALUE;
        }
        try {
            if (needsSync) {
                storage.sync();
            }
            if (lastWritten > 0) {
                timer.synced();
                inbox.persisted(lastWritten, outbox);
                checkpoints.plan(sharedRunner == null ? Checkpoints.DELAY_NANOS : SharedJournal.COMMIT_DELAY_NANOS);
            } else {
                checkpoints.planIfOutdated();
            }
            long measureAtNanos = measureSpace(nowNanos);
            return full ? nowNanos + FULL_RETRY_NANOS : Math.min(measureAtNanos, checkpoints.deadlineNanos());
        } catch (Throwable e) {
            fail(e);
            return Long.MAX_VALUE;
        }
    }

    /** Makes the next step write a checkpoint. */
    void checkpointNow() {
        checkpoints.plan(0);
    }

    /** Ends all writing after an error in a shared round. Needs no memory. */
    void abort(Throwable cause) {
        failed = true;
        inbox.crash(cause);
    }

    private void fail(Throwable cause) {
        failed = true;
        inbox.failed(
                "the log could not be written, so this node acknowledges nothing more. Check the disk, then restart"
                        + (sharedRunner == null ? " the node" : " the host"),
                cause);
    }

    /** Returns the time of the next measurement. A storage without limits is measured only once. */
    private long measureSpace(long nowNanos) {
        boolean due = !space.isUnlimited() && nowNanos - measuredAtNanos >= SPACE_INTERVAL_BUSY_NANOS;
        if (!measured || due || (full && !space.isFull())) {
            StorageSpace previous = space;
            StorageSpace current = storage.space();
            if (full) {
                // The free space that the disk reports is not usable: it is less than a segment, or over a quota.
                long reserveBytes = Math.max(MIN_RESERVE_BYTES, current.reserveBytes());
                current = new StorageSpace(current.location(), 0, reserveBytes, SpaceLevel.EXHAUSTED);
            }
            boolean urgent = !measured || current.level() != SpaceLevel.AMPLE || previous.level() != SpaceLevel.AMPLE;
            measured = true;
            measuredAtNanos = nowNanos;
            if ((urgent || nowNanos - reportedAtNanos >= SPACE_INTERVAL_IDLE_NANOS) && !current.equals(previous)) {
                space = current;
                reportedAtNanos = nowNanos;
                inbox.report(new Inbox.Space(space));
            }
            if (whenSpaceIsLow != null && previous.level() == SpaceLevel.AMPLE && space.level() != SpaceLevel.AMPLE) {
                whenSpaceIsLow.run();
            }
        }
        boolean onRequest = whenSpaceIsLow != null && space.level() == SpaceLevel.AMPLE;
        return space.isUnlimited() || onRequest ? Long.MAX_VALUE : measuredAtNanos + SPACE_INTERVAL_IDLE_NANOS;
    }
}
