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
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes snapshots to the store, one at a time, while the node keeps working. If a snapshot fails, the node continues:
 * the log still has all entries. Between snapshots, it computes the digests of the state.
 *
 * <p>The applier itself writes a state that is not frozen ({@link #writeLive}), so no command can run meanwhile, and
 * the pause never includes a wait for the snapshot threads of a host. This worker then only reports the outcome.
 */
public final class SnapshotWorker extends SignalledWorker {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWorker.class);

    /**
     * A state to write, and the requests that wait for the snapshot. The callbacks run on this worker's thread.
     *
     * @param frozen see {@link StateSnapshot#isFrozen}
     * @param report creates the event that passes the stored snapshot to the core
     * @param finished runs when the next job can begin
     */
    public record Job(
            long index,
            long term,
            MembershipAt membership,
            StateSnapshot state,
            boolean frozen,
            Function<SnapshotMeta, Event> report,
            List<RequestFuture<SnapshotMeta>> requests,
            Runnable finished) {}

    private final LocalDigests digests;
    private final SnapshotStore store;
    private final Inbox<?> inbox;
    private final Observers observers;
    private final Meters meters;
    private final AtomicReference<@Nullable Job> job = new AtomicReference<>();
    /** Reports the outcome of the job that the applier has written. */
    private final AtomicReference<@Nullable Runnable> liveOutcome = new AtomicReference<>();
    /** The newest snapshot that the core has got from this worker or at its start. */
    private volatile @Nullable SnapshotMeta reported;

    private volatile @Nullable Thread thread;
    private volatile boolean abandoned;
    private volatile boolean copiesReported;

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
        if (next.frozen()) {
            wake();
        }
    }

    /** Writes and closes the state of the job that has just begun, if it is not frozen. Only for the applier. */
    public void writeLive() {
        Job current = job.get();
        if (current != null) {
            liveOutcome.set(take(current));
            wake();
        }
    }

    /** Makes the current job fail at the next byte, because the node is being closed. Thread-safe. */
    public void abandon() {
        abandoned = true;
    }

    /** Thread-safe. */
    public boolean isAbandoned() {
        return abandoned;
    }

    @Override
    public long runOnce(long nowNanos) {
        thread = Thread.currentThread();
        Job current = job.get();
        if (current != null) {
            Runnable outcome = current.frozen() ? take(current) : liveOutcome.getAndSet(null);
            if (outcome != null) {
                outcome.run();
                job.set(null);
                current.finished().run();
            }
        }
        digests.compute(() -> abandoned);
        return Long.MAX_VALUE;
    }

    /** Stores and closes the state. Returns the action that reports the outcome, which runs callbacks of the user. */
    private Runnable take(Job current) {
        long startNanos = System.nanoTime();
        try {
            SnapshotMeta taken;
            try {
                taken = store.take(current.index(), current.term(), current.membership(), current.state());
            } catch (Throwable e) {
                discard(current);
                throw e;
            }
            // Even if close() fails, because the store may have deleted the snapshot that the core knows.
            inbox.event(current.report().apply(taken));
            reported = taken;
            current.state().close();
            long nanos = System.nanoTime() - startNanos;
            return () -> succeeded(current, taken, nanos);
        } catch (Throwable e) {
            return () -> failed(current, e);
        }
    }

    private void succeeded(Job current, SnapshotMeta taken, long nanos) {
        try {
            LOG.info(inGroup("took a snapshot at index {} of {} bytes"), taken.index(), taken.sizeBytes());
            if (!copiesReported && current.state() instanceof GuardedState state && state.copiesOwnFiles()) {
                copiesReported = true;
                LOG.info(inGroup("snapshots copy the files of the state machine, which takes time and disk space."
                        + " If it never writes to these files, return true from sharesSnapshotFiles() for hard links"));
            }
            if (current.requests().isEmpty() || !current.requests().stream().allMatch(RequestFuture::isQuiet)) {
                observers.publish(new NodeEvent.SnapshotTaken(taken, Duration.ofNanos(nanos)));
            }
            meters.each(listener -> listener.snapshotTaken(taken.sizeBytes(), nanos));
            current.requests().forEach(future -> future.succeed(taken));
        } catch (Throwable e) {
            failed(current, e);
        }
    }

    private void failed(Job current, Throwable e) {
        if (abandoned) {
            LOG.info(inGroup("stopped the snapshot at index {}: {}"), current.index(), e.getMessage());
        } else {
            reportFailure(current.index(), String.valueOf(e), e);
        }
        Throwable cause = e instanceof GuardedState.CallFailedException ? e.getCause() : e;
        fail(current, new SnapshotFailedException("the snapshot could not be written: " + e.getMessage(), cause));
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

    /** Fails an unfinished job and closes its state. Called when no thread can write that state. */
    public void failAll(Supplier<RaftException> why) {
        digests.compute(() -> true);
        Job left = job.getAndSet(null);
        if (left != null) {
            fail(left, why.get());
            if (liveOutcome.getAndSet(null) == null) {
                discard(left);
            }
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
        return new GuardedState(state, shares, () -> abandoned);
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

    /** Returns the thread of the latest step, or null unless this worker has a state to write. Thread-safe. */
    public @Nullable Thread thread() {
        Job current = job.get();
        return current != null && current.frozen() ? thread : null;
    }
}
