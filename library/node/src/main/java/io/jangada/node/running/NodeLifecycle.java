package io.jangada.node.running;

import io.jangada.api.internal.GroupScope;
import io.jangada.core.protocol.Rehearsal;
import io.jangada.node.Worker;
import io.jangada.node.observe.LogProviderCheck;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.thread.ExecutorRunner;
import io.jangada.node.thread.Rounds;
import io.jangada.node.thread.SharedThreads;
import io.jangada.node.thread.WorkerRunner;
import io.jangada.node.thread.WorkerThread;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Starts and stops the threads of a node, and fails the requests that arrive too late. Thread-safe. */
public final class NodeLifecycle<R> {
    /** Loaded classes serve all nodes, so only the first one starts a {@link Rehearsal}. */
    private static final AtomicBoolean REHEARSED = new AtomicBoolean();

    private final NodeParts<R> parts;
    /** Runs the loop, unless a pool does. */
    private final Rounds rounds;

    /** The runners in the order of {@link #workers}; empty until the node has threads. */
    private volatile Map<Worker, WorkerRunner> runners = Map.of();

    private volatile boolean closed;
    private volatile boolean stopped;
    private volatile List<BooleanSupplier> usersOfPorts = List.of();

    public NodeLifecycle(NodeParts<R> parts) {
        this.parts = parts;
        this.rounds = new Rounds(parts.loop().roleName(), parts.clock());
        rounds.add(parts.loop(), parts.callbacks().group(), parts.clock(), Rounds.Placement.IN_ROUNDS)
                .start();
        parts.inbox().onCrash(() -> {
            parts.standing().status().crashed(parts.inbox().crashCause());
            parts.background().wake();
        });
    }

    public List<Worker> workers() {
        return List.of(rounds, parts.journal(), parts.applier(), parts.background(), parts.snapshots());
    }

    /**
     * Starts a thread for each worker.
     *
     * @param loopExecutor runs the loop instead of a thread; may be null
     */
    public void startThreads(@Nullable ScheduledExecutorService loopExecutor) {
        String name = "jangada-" + parts.self() + "-";
        start(() -> parts.callbacks().start(name + "callbacks"), (worker, earlier) -> {
            if (worker == rounds && loopExecutor != null) {
                return new ExecutorRunner(worker, parts.clock(), loopExecutor, parts.inbox()::crash);
            }
            Worker steps = worker == parts.background() && earlier.get(rounds) instanceof ExecutorRunner loop
                    ? new LoopStandby(guarded(worker), parts.background()::wake, parts.inbox(), loop)
                    : guarded(worker);
            return new WorkerThread(steps, parts.clock(), name + worker.roleName());
        });
    }

    private Worker guarded(Worker worker) {
        if (worker == parts.applier()) {
            return new GuardedWorker(worker, parts.inbox(), parts.applier()::failAll);
        }
        return new GuardedWorker(
                worker, parts.inbox(), worker == parts.snapshots() ? parts.snapshots()::failAll : null);
    }

    public void startOn(SharedThreads pool) {
        int lane = pool.nextLane();
        start(
                () -> parts.callbacks().startOn(pool.callbacks()),
                (worker, earlier) -> pool.runnerFor(
                        worker == rounds ? rounds.release() : guarded(worker),
                        kindOf(worker),
                        parts.clock(),
                        parts.callbacks().group(),
                        lane));
    }

    private SharedThreads.Kind kindOf(Worker worker) {
        if (worker == rounds) {
            return SharedThreads.Kind.LOOP;
        }
        if (worker == parts.applier()) {
            return SharedThreads.Kind.USER;
        }
        if (worker == parts.journal()) {
            return SharedThreads.Kind.DISK;
        }
        return worker == parts.background() ? SharedThreads.Kind.CATCH_UP : SharedThreads.Kind.SNAPSHOT;
    }

    /** @param runnerFor gets a worker, and the runners of the previous workers */
    private synchronized void start(
            Runnable startCallbacks, BiFunction<Worker, Map<Worker, WorkerRunner>, WorkerRunner> runnerFor) {
        if (closed || !runners.isEmpty()) {
            throw new IllegalStateException(
                    "node " + parts.self() + " has already been started or closed; assemble a new node to start again");
        }
        LogProviderCheck.warnOnce();
        startCallbacks.run();
        parts.applier().calls().clearInterrupts();
        parts.watchdog().start(parts.clock().nanoTime());
        Map<Worker, WorkerRunner> created = new LinkedHashMap<>();
        for (Worker worker : workers()) {
            WorkerRunner shared = worker == parts.journal() ? parts.journal().sharedRunner() : null;
            created.put(worker, shared != null ? shared : runnerFor.apply(worker, created));
        }
        runners = created;
        created.values().forEach(WorkerRunner::start);
        if (!REHEARSED.getAndSet(true)) {
            Thread.ofPlatform().name("raft-rehearsal").daemon().start(Rehearsal::run);
        }
    }

    /** Returns whether the node has been started and is not closed. */
    private boolean isRunning() {
        return !closed && !runners.isEmpty();
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns whether a worker of this closed node still uses the ports, because a disk hangs. */
    public boolean portsInUse() {
        return usersOfPorts.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /**
     * Stops the threads and fails all open requests, within this limit.
     *
     * @param whileRunning runs first if the node has running threads; its time counts for the limit
     */
    public void close(Duration limit, Runnable whileRunning) {
        // Check this before taking the monitor, because the thread that holds it waits for the threads of the node.
        if (parts.callbacks().isCurrent() || runners.values().stream().anyMatch(WorkerRunner::isCurrent)) {
            throw new IllegalStateException(GroupScope.inGroup(
                    parts.callbacks().group(),
                    "close() cannot be called in a callback, because it waits for the threads of the"
                            + " node, and this is one of them; call it on another thread"));
        }
        long startNanos = System.nanoTime();
        if (isRunning()) {
            whileRunning.run();
        }
        GroupScope.run(parts.callbacks().group(), () -> stop(limit, System.nanoTime() - startNanos));
    }

    private synchronized void stop(Duration limit, long usedNanos) {
        if (closed) {
            return;
        }
        closed = true;
        Shutdown<R> shutdown = new Shutdown<>(parts, limit, usedNanos);
        shutdown.stop(runners);
        usersOfPorts = shutdown.usersOfPorts();
        stopped = true;
        failOpenRequests();
        shutdown.awaitCallbacks();
    }

    /**
     * Fails a request that was queued while the node stopped. Each thread that queues a request calls this afterwards,
     * because no worker may have seen the request.
     */
    public void requestQueued() {
        if (stopped) {
            failOpenRequests();
        }
    }

    private synchronized void failOpenRequests() {
        parts.loop().closed();
        if (runners.values().stream().allMatch(runner -> runner.thread() == null)) {
            parts.applier().failAll(RequestErrors::closed);
            parts.snapshots().failAll(RequestErrors::closed);
        } else {
            parts.applier().failBlockedRequests();
            parts.applier().failSnapshotRequests();
            parts.snapshots().failRequests(RequestErrors::closed);
        }
        parts.appendListeners().close();
    }
}
