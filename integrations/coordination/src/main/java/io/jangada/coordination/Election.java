package io.jangada.coordination;

import io.jangada.coordination.client.Claim;
import io.jangada.coordination.state.GroupRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The candidacy of this instance for a role or a job. The candidates lead in the order of their arrival, and one that
 * loses the leadership becomes a candidate again. An election has one thread, which keeps the JVM running until
 * {@link #close}. Thread-safe.
 */
public final class Election implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    /** The pause after a failure, so that a job that fails at once does not load the group. */
    private static final long PAUSE_MILLIS = 1_000;

    /** One period of leadership. */
    final class Tenure {
        private final Claim claim;
        private final CountDownLatch over = new CountDownLatch(1);

        private Tenure(Claim claim) {
            this.claim = claim;
        }

        long token() {
            return claim.token().join();
        }

        /** Runs a step that a close interrupts only after the grace period. Skips it if this tenure is over. */
        void finishBeforeClose(Runnable step) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            synchronized (Election.this) {
                if (isOver()) {
                    return;
                }
                currentStep = done;
            }
            try {
                step.run();
            } finally {
                done.complete(null);
                if (closed.getCount() == 0) {
                    end(this);
                }
            }
        }

        /** Does not depend on the interrupt status, which code of the user may have cleared. */
        boolean isOver() {
            return over.getCount() == 0 || !claim.isValid();
        }
    }

    /** The work of a leader. The leadership continues after it has returned. */
    interface Work {
        void run(Tenure tenure) throws Exception;
    }

    private final Instance instance;
    private final String resource;
    private final Work work;
    private final Runnable revoked;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** The lock of this object guards both, so that an interrupt reaches only the work of its tenure. */
    private @Nullable Claim candidacy;

    private @Nullable Tenure tenure;
    private volatile CompletableFuture<Void> currentStep = CompletableFuture.completedFuture(null);

    Election(Instance instance, String name, Work work, Runnable revoked) {
        this.instance = instance;
        this.resource = "election/" + name;
        this.work = work;
        this.revoked = revoked;
        this.thread = new Thread(this::run, "jangada-election-" + name);
    }

    Election start() {
        synchronized (instance.elections) {
            if (instance.closing) {
                throw new IllegalStateException("Cannot join " + resource + ": the Coordination is closed");
            } else if (instance.elections.stream()
                    .anyMatch(other -> other.resource.equals(resource) && other.closed.getCount() > 0)) {
                throw new IllegalStateException(
                        "Cannot join " + resource + ": this instance is already a candidate. Jobs, schedules,"
                                + " elections and roles share their names, so choose another one");
            }
            instance.elections.add(this);
        }
        thread.setDaemon(false);
        thread.start();
        return this;
    }

    private void run() {
        try {
            for (Claim claim = stand(); claim != null; claim = stand()) {
                boolean succeeded = lead(claim);
                Instance.await(
                        instance.client.release(claim),
                        instance.times.leaveTimeout().toNanos());
                if (!succeeded && awaitOrInterrupt(closed, PAUSE_MILLIS)) {
                    return;
                }
            }
        } catch (Error e) {
            instance.client.report(e);
        } finally {
            instance.elections.remove(this);
            stopped.complete(null);
        }
    }

    /** Returns a new claim, or null if this election is closed. */
    private synchronized @Nullable Claim stand() {
        candidacy = closed.getCount() == 0 ? null : instance.start(resource, 1, 1, true);
        return candidacy;
    }

    /** Waits for the leadership, and keeps it until it ends. Returns false after a failure. */
    private boolean lead(Claim claim) {
        Tenure current = new Tenure(claim);
        try {
            if (Instance.result(claim.token()) == 0 || !begin(current)) {
                return true;
            }
        } catch (IllegalStateException e) {
            LOG.error("This instance cannot join {}, and tries again: {}", resource, e.getMessage());
            return false;
        }
        claim.lost().thenRun(() -> end(current));
        Thread guard = new Thread(() -> guard(current), thread.getName() + "-guard");
        try {
            guard.setDaemon(true);
            guard.start();
            work.run(current);
            while (!current.isOver()) {
                awaitOrInterrupt(current.over, Long.MAX_VALUE);
            }
            return true;
        } catch (Throwable e) {
            boolean stopping = current.isOver();
            if (!stopping) {
                LOG.error("The job or listener of {} has failed, so this instance resigns", resource, e);
            } else if (!(e instanceof InterruptedException)) {
                LOG.warn("The job or listener of {} has failed while it was stopped", resource, e);
            }
            return stopping;
        } finally {
            end(current);
            LockSupport.unpark(guard);
            Thread.interrupted();
            Instance.logFailure("The listener of " + resource, revoked);
        }
    }

    /** Interrupts the work in time even if the thread of the instance fails. Allocates nothing, for a full heap. */
    private void guard(Tenure guarded) {
        while (!guarded.isOver()) {
            LockSupport.parkNanos(guarded.claim.restNanos());
        }
        end(guarded);
    }

    /** Returns whether the latch has opened. */
    private static boolean awaitOrInterrupt(CountDownLatch latch, long millis) {
        try {
            return latch.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return latch.getCount() == 0;
        }
    }

    private synchronized boolean begin(Tenure next) {
        candidacy = null;
        tenure = closed.getCount() == 0 || next.isOver() ? null : next;
        return tenure != null;
    }

    private synchronized void end(@Nullable Tenure ending) {
        if (ending != null && ending.equals(tenure)) {
            tenure = null;
            ending.over.countDown();
            thread.interrupt();
        }
    }

    /** Returns whether this instance leads at this moment. Sends no request. */
    public boolean isLeader() {
        return token().isPresent();
    }

    /** Returns the fencing token of this instance, or empty if it does not lead. Sends no request. */
    public synchronized OptionalLong token() {
        return tenure == null || tenure.isOver() ? OptionalLong.empty() : OptionalLong.of(tenure.token());
    }

    /**
     * Returns the name of the instance that the group has as the leader, or empty if it has none. Fails as
     * {@link Coordination} describes.
     */
    public Optional<String> leader() {
        // The exact name comes before all names that start with it.
        return instance.query(new GroupRequest.GetClaims(resource, 1)).rows().stream()
                .filter(row -> row.name().equals(resource) && row.token() != 0)
                .map(row -> ClaimInfo.of(row).instance())
                .findFirst();
    }

    /** Ends the leadership of this instance, if it leads, and makes it the last candidate. Returns at once. */
    public synchronized void resign() {
        end(tenure);
    }

    /** Starts {@link #close} without waiting. */
    private synchronized void stop() {
        closed.countDown();
        if (currentStep.isDone()) {
            resign();
        }
        if (candidacy != null) {
            instance.client.release(candidacy);
        }
    }

    static void closeAll(List<Election> elections, Duration grace, Duration stopTimeout) {
        elections.forEach(Election::stop);
        long graceEndNanos = System.nanoTime() + grace.toNanos();
        elections.forEach(election -> election.awaitStep(graceEndNanos - System.nanoTime()));
        long deadlineNanos = System.nanoTime() + stopTimeout.toNanos();
        elections.forEach(election -> election.awaitStop(deadlineNanos - System.nanoTime()));
    }

    private void awaitStep(long nanos) {
        if (!thread.equals(Thread.currentThread()) && !Instance.await(currentStep, nanos)) {
            LOG.warn("The close interrupts a run of {}, which no instance repeats. Raise gracePeriod", resource);
            resign();
        }
    }

    private void awaitStop(long nanos) {
        if (!thread.equals(Thread.currentThread()) && !Instance.await(stopped, nanos)) {
            LOG.warn(
                    "The thread {} still runs after its close. Return from a job when it is interrupted",
                    thread.getName());
        }
    }

    /**
     * Ends the candidacy. Interrupts a job that runs, and waits for it at most for the request timeout. A scheduled run
     * first has the grace period to finish. The next leader starts after the job has returned, or its lease has ended.
     */
    @Override
    public void close() {
        closeAll(List.of(this), instance.times.gracePeriod(), instance.times.requestTimeout());
    }
}
