package io.jangada.node.running;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.internal.GroupScope;
import io.jangada.node.Worker;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.thread.Rounds;
import io.jangada.node.thread.UserCalls;
import io.jangada.node.thread.WorkerRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the workers of a node within a time limit. A worker that still blocks then, in user code or on a disk that
 * hangs, is logged and abandoned.
 *
 * <p>The loop ends first, because it never blocks. Then all open requests fail, so that a callback or query that waits
 * for one of them returns.
 */
final class Shutdown<R> {
    private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);
    /** The time for the applier to finish its work, before the requests that wait for it fail. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeParts<R> parts;
    private final Duration limit;
    private final long untilNanos;
    private final List<BooleanSupplier> usersOfPorts = new ArrayList<>();

    Shutdown(NodeParts<R> parts, Duration limit, long usedNanos) {
        this.parts = parts;
        this.limit = limit;
        this.untilNanos = System.nanoTime() + limit.toNanos() - usedNanos;
    }

    private long leftNanos() {
        return Math.max(1, untilNanos - System.nanoTime());
    }

    /**
     * Stops the workers.
     *
     * @param runners the runner of each worker, that of the loop first; empty if the node has no threads
     */
    void stop(Map<Worker, WorkerRunner> runners) {
        parts.snapshots().abandon();
        runners.values().forEach(WorkerRunner::stop);
        if (runners.isEmpty()) {
            Optional.ofNullable(parts.journal().sharedRunner()).ifPresent(WorkerRunner::stop);
            parts.loop().closed();
            writeLastProof();
        }
        runners.forEach(this::await);
    }

    private void await(Worker worker, WorkerRunner runner) {
        boolean ended = worker == parts.applier() ? awaitApplier(runner) : runner.awaitEnd(leftNanos());
        if (worker instanceof Rounds) {
            if (ended) {
                parts.loop().closed();
            }
        } else if (!ended) {
            abandon(worker, runner);
        } else if (worker == parts.journal() && parts.journal().needsLastCheckpoint()) {
            write(parts.journal()::writeLastCheckpoint);
        } else if (worker == parts.applier()) {
            writeLastProof();
        }
    }

    private void writeLastProof() {
        long lastIndex = parts.standing().status().raft().lastIndex();
        Optional.ofNullable(parts.applier().lastProof(lastIndex)).ifPresent(this::write);
    }

    /** Uses a thread of its own, because the disk may hang, and an interrupt of the caller would close the file. */
    private void write(Runnable task) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    GroupScope.run(parts.callbacks().group(), task);
                    written.complete(true);
                },
                "jangada-" + parts.self() + "-checkpoint");
        thread.setDaemon(true);
        thread.start();
        if (!written.completeOnTimeout(false, leftNanos(), TimeUnit.NANOSECONDS).join()) {
            usersOfPorts.add(thread::isAlive);
            report("the disk of the log", thread);
        }
    }

    private boolean awaitApplier(WorkerRunner runner) {
        boolean ended = runner.awaitEnd(Math.min(GRACE_NANOS, leftNanos()));
        while (!ended && untilNanos - System.nanoTime() > 0) {
            parts.applier().failBlockedRequests();
            parts.callbacks().addThreadsIfStuck();
            ended = runner.awaitEnd(STEP_NANOS);
        }
        return ended;
    }

    private void abandon(Worker worker, WorkerRunner runner) {
        Thread thread = runner.thread();
        if (thread == null) {
            return;
        }
        boolean inUserCode = false;
        if (worker == parts.applier()) {
            parts.applier().calls().abandon();
            inUserCode = parts.applier().calls().borrow(call -> {
                if (call.what().equals(UserCalls.LIVE_STATE)) {
                    usersOfPorts.add(() -> !runner.awaitEnd(1));
                }
                report(call.what(), call.thread());
            });
        }
        if (!inUserCode) {
            usersOfPorts.add(() -> !runner.awaitEnd(1));
            report("the disk or the snapshot that the worker \"" + worker.roleName() + "\" uses", thread);
        }
    }

    /** Waits for the callbacks of the requests that have failed. */
    void awaitCallbacks() {
        while (!WorkerRunner.await(parts.callbacks()::isIdle, Math.min(CHECK_NANOS, leftNanos())) && leftNanos() > 1) {
            parts.callbacks().addThreadsIfStuck();
        }
        parts.callbacks().running().forEach(call -> report(call.what(), call.thread()));
        parts.callbacks().nodeClosed();
    }

    private void report(String what, Thread thread) {
        LOG.warn(
                inGroup("node {} is closed, but {} has not returned within {} s. Do not close what it"
                        + " uses before it returns; the thread {} ends then. Its stack:{}"),
                parts.self(),
                what,
                limit.toSeconds(),
                thread.getName(),
                CallWatchdog.stackOf(thread));
    }

    /** Returns a test for each abandoned worker, which is true while it may use the storage or the snapshots. */
    List<BooleanSupplier> usersOfPorts() {
        return List.copyOf(usersOfPorts);
    }
}
