package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Engine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Removes data that no permitted read can see: all changes before the compact revision with the versions that they
 * replaced, and the versions that changes at the compact revision replaced.
 *
 * <p>The removal runs in bounded steps on an executor, concurrently with reads and writes, and does not change any
 * response. It needs no record of its progress, because the data that still exists is the work that remains. So it
 * continues after a restart. Afterwards the disk space is freed ({@link SpaceReclaim}).
 */
public final class PhysicalCompaction {
    private static final int EVENTS_PER_STEP = 1_000;
    private static final long MINUTES_TO_RETRY = 1;
    private static final long SECONDS_TO_FINISH = 1;

    private final Engine engine;
    private final Views views;
    private final Executor executor;
    private final SpaceReclaim reclaim;
    private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private final List<CompletableFuture<Boolean>> reclaimRequests = new ArrayList<>();
    private final HistoryHolds holds = new HistoryHolds();
    private long target;
    private long done;
    private boolean scheduled;
    private boolean running;
    private boolean stopped;
    private boolean finishPlanned;
    private boolean finishDue;
    private @Nullable Throwable failure;

    public PhysicalCompaction(Engine engine, Views views, Executor executor, DiskPressure pressure) {
        this.engine = engine;
        this.views = views;
        this.executor = executor;
        this.reclaim = new SpaceReclaim(engine, views, pressure);
    }

    /** Schedules the removal of all changes before this revision, which is the compact revision of the current view. */
    public void removeBefore(long revision) {
        synchronized (this) {
            target = holds.removableBefore(revision);
            if (done >= target) {
                return;
            }
        }
        schedule();
    }

    /** Keeps the data that later compactions release, until the returned action runs for the first time. */
    public synchronized Runnable hold() {
        long revision = holds.add();
        AtomicBoolean released = new AtomicBoolean();
        return () -> {
            if (!released.getAndSet(true) && release(revision)) {
                removeBefore(revision);
            }
        };
    }

    private synchronized boolean release(long revision) {
        return holds.remove(revision);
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
                return CompletableFuture.failedFuture(failure == null ? closed() : failure);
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
        executor.execute(this::run);
    }

    /**
     * Returns a future that completes when all changes before this revision have been removed. It fails if the removal
     * fails or the store is closed first.
     */
    public synchronized CompletableFuture<Void> removedBefore(long revision) {
        if (done >= revision) {
            return CompletableFuture.completedFuture(null);
        }
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (stopped) {
            return CompletableFuture.failedFuture(closed());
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
        failAll(closed());
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static IllegalStateException closed() {
        return new IllegalStateException(
                "the compaction did not finish, because the key-value store was closed or its state was replaced by a"
                        + " snapshot. Repeat the request");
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
    }

    private synchronized List<CompletableFuture<Boolean>> takeReclaimRequests() {
        List<CompletableFuture<Boolean>> taken = List.copyOf(reclaimRequests);
        reclaimRequests.clear();
        return taken;
    }

    /** Removes all changes before the target, or frees disk space. Returns false if no work is left. */
    private boolean removeOnce() {
        long before;
        boolean onlyReclaim;
        finishReclaim();
        synchronized (this) {
            if (stopped || (done >= target && reclaimRequests.isEmpty() && !finishDue)) {
                scheduled = false;
                running = false;
                notifyAll();
                return false;
            }
            before = target;
            onlyReclaim = done >= target;
        }
        if (onlyReclaim) {
            List<CompletableFuture<Boolean>> requests = takeReclaimRequests();
            boolean reclaimed = requests.isEmpty() || reclaim.everything();
            retryUnless(reclaimed);
            requests.forEach(request -> request.complete(reclaimed));
            return true;
        }
        byte[] from = RecordKeys.event(0, 0);
        byte[] to = RecordKeys.event(before + 1, 0);
        long removed = 0;
        int step;
        do {
            Batch batch = new Batch();
            byte[] last = from;
            step = 0;
            View view = views.acquire();
            if (view == null) {
                throw new IllegalStateException("the compaction must be stopped before the views that it reads");
            }
            try (view;
                    Cursor events = view.scan(from, to)) {
                while (step < EVENTS_PER_STEP && events.next()) {
                    last = events.key();
                    remove(last, KeyChange.decode(events.value()), before, view, batch);
                    step++;
                }
            }
            if (batch.size() > 0) {
                engine.write(batch);
                removed += step;
            }
            // Start right after the last event, so that the next step does not iterate over deleted entries.
            from = Arrays.copyOf(last, last.length + 1);
        } while (step == EVENTS_PER_STEP && !isStopped());
        if (step == EVENTS_PER_STEP) {
            return true;
        }
        freeSpace(removed, before);
        synchronized (this) {
            done = before;
        }
        finish(before, null);
        return true;
    }

    private void remove(byte[] recordKey, KeyChange event, long before, View view, Batch batch) {
        long revision = RecordKeys.revisionOfEvent(recordKey);
        byte[] replaced = views.history().recordKey(event.key(), revision, RecordKeys.subOfEvent(recordKey));
        if (revision < before) {
            batch.delete(recordKey);
            if (event.replaced()) {
                batch.delete(replaced);
            }
        } else if (event.replaced()) {
            byte[] version = view.get(replaced);
            if (version != null && !Version.isNeeded(replaced, version, before)) {
                batch.delete(replaced);
            }
        }
    }

    private void freeSpace(long removed, long revision) {
        views.removedBefore(revision);
        if (removed > 0) {
            views.refresh();
        }
        retryUnless(reclaim.removed(removed, revision));
    }

    private void retryUnless(boolean reclaimed) {
        if (!reclaimed && !isStopped()) {
            CompletableFuture.delayedExecutor(MINUTES_TO_RETRY, TimeUnit.MINUTES)
                    .execute(this::repeatReclaim);
        }
    }

    /** Frees the space that was kept for readers if that is due, and plans the next attempt. */
    private void finishReclaim() {
        if (takeFinishDue()) {
            finishPlanned = false;
            reclaim.finish();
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

    private void repeatReclaim() {
        reclaimSpace();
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
