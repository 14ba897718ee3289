package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Removes the versions that no permitted read can see ({@link VersionRemoval}), after the readers of older views have
 * ended.
 *
 * <p>The removal runs in bounded steps on an executor, concurrently with reads and writes, and does not change any
 * response. It needs no record of its progress, because the data that still exists is the work that remains. So it
 * continues after a restart. Afterwards the disk space is freed ({@link SpaceReclaim}).
 */
public final class PhysicalCompaction {
    private static final long MILLIS_FOR_WATCHES = 20;
    /** The time that writes wait for watches and responses. Those that keep up need far less. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long MINUTES_TO_RETRY = 1;
    private static final long SECONDS_TO_FINISH = 1;
    private static final int MAX_IDLE_FINISHES = 60;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
    private static final int MAX_PAUSES = 12;

    /** The events that the removal passes for each new one. */
    private static final int LEAD = 3;

    private final Engine engine;
    private final Views views;
    private final Executor executor;
    private final SpaceReclaim reclaim;
    private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private final List<CompletableFuture<Boolean>> reclaimRequests = new ArrayList<>();

    /** The requests whose space is still kept for readers, or needs further passes. */
    private final Queue<CompletableFuture<Boolean>> finishing = new ConcurrentLinkedQueue<>();

    private final WatchGrace grace;
    /** False in a store without threads, where no timer may change results. */
    private final boolean usesTimer;

    private long target;
    private long done;
    /** The value of {@link #done} when writes began to wait, and that time. */
    private long hurriedAfter = -1;

    private long hurriedNanos;
    private boolean scheduled;
    private boolean running;
    private boolean stopped;
    private boolean finishPlanned;
    private boolean finishDue;
    private int idleFinishes;
    /** True if the removal may be able to advance. */
    private boolean removalDue;

    private @Nullable Throwable failure;

    public PhysicalCompaction(
            Engine engine, Views views, Executor executor, DiskPressure pressure, WatchGrace grace, boolean usesTimer) {
        this.grace = grace;
        this.usesTimer = usesTimer;
        views.holds().whenReleased(() -> removeBefore(0));
        views.holds().awaitedIf(this::isAwaited);
        this.engine = engine;
        this.views = views;
        this.executor = executor;
        this.reclaim = new SpaceReclaim(engine, views, pressure);
    }

    /** Schedules the removal of all changes before this revision, which is the compact revision of the current view. */
    public void removeBefore(long revision) {
        synchronized (this) {
            target = Math.max(target, revision);
            if (done >= target) {
                return;
            }
            removalDue = true;
        }
        schedule();
    }

    /** Records that a write waits for the removal. Call this repeatedly, as long as it does. */
    public void hurry(long nowNanos) {
        synchronized (this) {
            if (done >= target) {
                return;
            }
            if (hurriedAfter != done) {
                hurriedAfter = done;
                hurriedNanos = nowNanos;
            }
            if (nowNanos - hurriedNanos >= PATIENCE_NANOS) {
                views.holds().overrule(target);
            }
        }
        removeBefore(0);
    }

    /** Returns whether all changes before this revision have been removed. */
    public synchronized boolean hasRemoved(long revision) {
        return done >= revision;
    }

    /**
     * Frees the disk space of all deleted data, whatever the cost.
     *
     * @return whether this succeeded; the future fails if the store is closed first
     */
    public CompletableFuture<Boolean> reclaimSpace() {
        CompletableFuture<Boolean> request = new CompletableFuture<>();
        synchronized (this) {
            if (failure != null || stopped) {
                return CompletableFuture.failedFuture(failure == null ? new StoppedException() : failure);
            }
            reclaimRequests.add(request);
        }
        schedule();
        return request.copy();
    }

    private void schedule() {
        synchronized (this) {
            if (scheduled || stopped || failure != null) {
                return;
            }
            scheduled = true;
        }
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException e) {
            // The store was closed after the check above. The caller may be a reader, for which the store waits.
            return;
        }
    }

    /**
     * Returns a future that completes when all changes before this revision have been removed. It fails if the removal
     * fails or the store is closed first.
     */
    public CompletableFuture<Void> removedBefore(long revision) {
        CompletableFuture<Void> removed = register(revision);
        removeBefore(0);
        return removed;
    }

    private synchronized CompletableFuture<Void> register(long revision) {
        if (done >= revision) {
            return CompletableFuture.completedFuture(null);
        }
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (stopped) {
            return CompletableFuture.failedFuture(new StoppedException());
        }
        return waiting.computeIfAbsent(revision, r -> new CompletableFuture<>()).copy();
    }

    /** Throws an exception if the removal has failed: then the disk cannot be trusted for other writes either. */
    public synchronized void throwIfFailed() {
        if (failure != null) {
            throw new IllegalStateException("cannot remove compacted versions: " + failure.getMessage(), failure);
        }
    }

    /** Stops the removal and waits until the current step ends. */
    public void stop() {
        boolean interrupted = false;
        synchronized (this) {
            stopped = true;
            if (running) {
                engine.endReclaiming();
            }
            while (running) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        failAll(new StoppedException());
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the wait for a compaction whose state was closed or replaced. */
    public static final class StoppedException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        StoppedException() {
            super("the compaction did not finish, because the key-value store was closed or its"
                    + " state was replaced by a snapshot. Repeat the request");
        }
    }

    private void run() {
        synchronized (this) {
            if (stopped) {
                return;
            }
            running = true;
        }
        try {
            while (removeOnce()) {
                // Each iteration reads the newest target.
            }
        } catch (RuntimeException | Error e) {
            synchronized (this) {
                failure = e;
                running = false;
                notifyAll();
            }
            failAll(e);
        }
    }

    private void failAll(Throwable cause) {
        finish(Long.MAX_VALUE, cause);
        takeReclaimRequests().forEach(request -> request.completeExceptionally(cause));
        finishing.forEach(request -> request.completeExceptionally(cause));
    }

    private synchronized List<CompletableFuture<Boolean>> takeReclaimRequests() {
        List<CompletableFuture<Boolean>> taken = List.copyOf(reclaimRequests);
        reclaimRequests.clear();
        return taken;
    }

    /** Removes all changes before the target, or frees disk space. Returns false if no work is left. */
    private boolean removeOnce() {
        long wanted;
        boolean atOnce;
        finishReclaim();
        synchronized (this) {
            if (stopped || (!removalDue && reclaimRequests.isEmpty() && !finishDue)) {
                scheduled = false;
                running = false;
                notifyAll();
                return false;
            }
            wanted = removalDue ? target : done;
            // Without a timer, nothing would end the wait for watches, and so the wait of the caller.
            atOnce = !usesTimer && !waiting.isEmpty();
            removalDue = false;
        }
        if (wanted > done) {
            removeUpTo(wanted, atOnce);
        } else {
            List<CompletableFuture<Boolean>> requests = takeReclaimRequests();
            boolean reclaimed = requests.isEmpty() || reclaim.everything();
            retryUnless(reclaimed);
            if (reclaimed && usesTimer && reclaim.isUnfinished()) {
                idleFinishes = 0;
                finishing.addAll(requests);
            } else {
                requests.forEach(request -> request.complete(reclaimed));
            }
        }
        return true;
    }

    private void removeUpTo(long wanted, boolean atOnce) {
        if (views.holds().reachable(wanted) <= done) {
            return;
        }
        if (grace.delays(wanted) && !atOnce && wanted > views.holds().overruled()) {
            if (usesTimer) {
                LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(MILLIS_FOR_WATCHES));
                removeBefore(wanted);
            } else {
                // The check of the watches can request a removal itself. A virtual clock would never end that loop.
                synchronized (this) {
                    removalDue = !waiting.isEmpty();
                }
            }
            return;
        }
        long revision = views.holds().advanceTo(wanted);
        if (revision <= done) {
            return;
        }
        grace.ended();
        VersionRemoval removal;
        try (View view = views.acquireOpen()) {
            removal = new VersionRemoval(engine, views.values(), view.index().log(), done, revision);
        }
        while (!removal.isDone()) {
            if (isStopped()) {
                return;
            }
            long events = views.events();
            removal.step();
            yieldToWrites(events);
        }
        views.removedBefore(revision, removal);
        if (removal.rows() > 0) {
            views.refresh();
        }
        retryUnless(reclaim.removed(removal.rows(), removal.dataBytes(), revision));
        synchronized (this) {
            done = revision;
        }
        finish(revision, null);
    }

    /**
     * Pauses after a step if commands were applied during it. Otherwise, the removal of some minutes of history halves
     * the rate of a busy server. The pause ends early enough that the removal is always faster than the commands.
     */
    private void yieldToWrites(long eventsBefore) {
        for (int pause = 0; pause < MAX_PAUSES; pause++) {
            long added = views.events() - eventsBefore;
            if (added == 0 || added >= VersionRemoval.EVENTS_PER_STEP / LEAD) {
                return;
            }
            LockSupport.parkNanos(this, PAUSE_NANOS);
        }
    }

    private void retryUnless(boolean reclaimed) {
        if (!reclaimed && !isStopped()) {
            CompletableFuture.delayedExecutor(MINUTES_TO_RETRY, TimeUnit.MINUTES)
                    .execute(() -> reclaimSpace());
        }
    }

    /** Frees the space that was kept for readers if that is due, and plans the next attempt. */
    private void finishReclaim() {
        if (takeFinishDue()) {
            finishPlanned = false;
            long before = engine.sizeBytes();
            reclaim.finish();
            idleFinishes = engine.sizeBytes() < before ? 0 : idleFinishes + 1;
        }
        if (!reclaim.isUnfinished() || idleFinishes > MAX_IDLE_FINISHES) {
            for (CompletableFuture<Boolean> request = finishing.poll(); request != null; request = finishing.poll()) {
                request.complete(!reclaim.isUnfinished());
            }
        }
        if (reclaim.isUnfinished() && !finishPlanned) {
            finishPlanned = true;
            CompletableFuture.delayedExecutor(SECONDS_TO_FINISH, TimeUnit.SECONDS)
                    .execute(() -> {
                        synchronized (this) {
                            finishDue = true;
                        }
                        schedule();
                    });
        }
    }

    private synchronized boolean takeFinishDue() {
        boolean due = finishDue;
        finishDue = false;
        return due;
    }

    private synchronized boolean isAwaited() {
        return !waiting.isEmpty() || !finishing.isEmpty();
    }

    private synchronized boolean isStopped() {
        return stopped;
    }

    /**
     * Completes the futures for this revision and earlier ones. This happens outside the lock, because their callbacks
     * may do anything.
     */
    private void finish(long revision, @Nullable Throwable error) {
        Map<Long, CompletableFuture<Void>> ready;
        synchronized (this) {
            NavigableMap<Long, CompletableFuture<Void>> head = waiting.headMap(revision, true);
            ready = new TreeMap<>(head);
            head.clear();
        }
        for (CompletableFuture<Void> future : ready.values()) {
            if (error == null) {
                future.complete(null);
            } else {
                future.completeExceptionally(error);
            }
        }
    }
}
