package io.jangada.node.disk;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.MetricsListener;
import io.jangada.api.NodeEvent;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.event.Event;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.compare.LocalDigests;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.Observers;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RequestFuture;
import io.jangada.node.thread.SignalledWorker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes snapshots to the store, one at a time, while the node keeps working. If a snapshot fails, the node continues:
 * the log still has all entries. Between snapshots, it computes the digests of the state.
 */
public final class SnapshotWorker extends SignalledWorker {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWorker.class);

    /**
     * A state to write, and the requests that wait for the snapshot. The callbacks run on this worker's thread.
     *
     * @param repeat runs if the snapshot must be taken again
     * @param finished runs when the next job can begin
     */
    public record Job(
            long index,
            long term,
            MembershipAt membership,
            StateSnapshot state,
            long largeBefore,
            List<RequestFuture<SnapshotMeta>> requests,
            Runnable repeat,
            Runnable finished) {}

    private final LocalDigests digests;
    private final AppliedBatches batches = new AppliedBatches();
    private final SnapshotStore store;
    private final Inbox<?> inbox;
    private final Observers observers;
    private final Meters meters;
    private final AtomicReference<@Nullable Job> job = new AtomicReference<>();
    /** The newest snapshot that the core has got from this worker or at its start. */
    private volatile @Nullable SnapshotMeta reported;

    private volatile @Nullable Thread thread;
    private volatile boolean abandoned;
    private volatile boolean copiesReported;
    private volatile LiveFileCheck check = new LiveFileCheck(batches);

    public SnapshotWorker(
            SnapshotStore store,
            Inbox<?> inbox,
            Observers observers,
            Meters meters,
            LocalDigests digests,
            @Nullable SnapshotMeta recovered) {
        super("snapshot");
        this.digests = digests;
        this.reported = recovered;
        this.store = store;
        this.inbox = inbox;
        this.observers = observers;
        this.meters = meters;
    }

    /** Returns the progress that the applier reports to this worker. */
    public AppliedBatches batches() {
        return batches;
    }

    /** Lets the log remove the trailing entries of the newest snapshot. Thread-safe. */
    public void releaseEntries() {
        SnapshotMeta newest = reported;
        if (newest != null) {
            inbox.event(new Event.SnapshotTaken(newest, newest.index()));
        }
    }

    public boolean isBusy() {
        return job.get() != null;
    }

    /** Begins a job. Called by the thread that applies commands, while this worker is not busy. */
    public void write(Job next) {
        job.set(next);
        wake();
    }

    /** Makes the current job fail at the next byte, because the node is being closed. Thread-safe. */
    public void abandon() {
        abandoned = true;
    }

    @Override
    public long runOnce(long nowNanos) {
        thread = Thread.currentThread();
        Job current = job.get();
        boolean waits = current != null && !advance(current, nowNanos);
        if (current != null && !waits) {
            job.set(null);
            current.finished().run();
        }
        digests.compute(() -> abandoned);
        return waits ? nowNanos + LiveFileCheck.PAUSE_NANOS : Long.MAX_VALUE;
    }

    /** Returns whether the job has ended. */
    private boolean advance(Job current, long nowNanos) {
        if (check.advance(nowNanos) == LiveFileCheck.Step.REPEAT && !abandoned) {
            discard(current);
            current.repeat().run();
        } else if (!check.waits()) {
            take(current);
        }
        return !check.waits();
    }

    private void take(Job current) {
        long startNanos = System.nanoTime();
        try {
            SnapshotMeta taken;
            try {
                taken = store.take(current.index(), current.term(), current.membership(), current.state());
            } catch (Throwable e) {
                if (check.waits()) {
                    return;
                }
                discard(current);
                throw e;
            }
            // Even if close() fails, because the store may have deleted the snapshot that the core knows.
            inbox.event(new Event.SnapshotTaken(taken, current.largeBefore()));
            reported = taken;
            current.state().close();
            LOG.info(inGroup("took a snapshot at index {} of {} bytes"), taken.index(), taken.sizeBytes());
            if (!copiesReported && current.state() instanceof GuardedState state && state.copiesOwnFiles()) {
                copiesReported = true;
                LOG.info(inGroup("snapshots copy the files of the state machine, which takes time and disk space."
                        + " If it never writes to these files, return true from sharesSnapshotFiles() for hard links"));
            }
            long nanos = System.nanoTime() - startNanos;
            observers.publish(new NodeEvent.SnapshotTaken(taken, Duration.ofNanos(nanos)));
            meters.each(listener -> listener.snapshotTaken(taken.sizeBytes(), nanos));
            current.requests().forEach(future -> future.succeed(taken));
        } catch (Throwable e) {
            if (abandoned) {
                LOG.info(inGroup("stopped the snapshot at index {}: {}"), current.index(), e.getMessage());
            } else {
                reportFailure(current.index(), String.valueOf(e), e);
            }
            Throwable cause = e instanceof GuardedState.CallFailedException ? e.getCause() : e;
            fail(current, new SnapshotFailedException("the snapshot could not be written: " + e.getMessage(), cause));
        }
    }

    private static void fail(Job job, RaftException why) {
        job.requests().forEach(future -> future.fail(why));
    }

    /** Fails the requests of the current job, whose disk or state blocks while the node is closed. Thread-safe. */
    public void failRequests(Supplier<RaftException> why) {
        Job current = job.get();
        if (current != null) {
            fail(current, why.get());
        }
    }

    /** Fails a job that was not begun and closes its state. Called after the worker's thread has ended. */
    public void failAll(Supplier<RaftException> why) {
        digests.compute(() -> true);
        Job left = job.getAndSet(null);
        if (left != null) {
            fail(left, why.get());
            discard(left);
        }
    }

    private static void discard(Job job) {
        try {
            job.state().close();
        } catch (Throwable e) {
            LOG.warn(inGroup("closing the state of a snapshot that was not written failed"), e);
        }
    }

    /** Returns a state for the next {@link Job}. */
    public StateSnapshot guard(StateSnapshot state, boolean shares) {
        check = new LiveFileCheck(batches);
        return new GuardedState(state, shares, () -> abandoned, check::permitsCopy);
    }

    /** Logs, publishes and counts a failed snapshot. Thread-safe. */
    public void reportFailure(long index, String why, @Nullable Throwable cause) {
        LOG.warn(
                inGroup("could not take a snapshot at index {}; the log keeps its entries until one succeeds: {}"),
                index,
                why,
                cause);
        observers.publish(new NodeEvent.SnapshotFailed(index, NodeId.NONE, why));
        meters.each(MetricsListener::snapshotFailed);
    }

    /** Returns the thread of the latest step, or null before the first. Thread-safe. */
    public @Nullable Thread thread() {
        return thread;
    }
}
