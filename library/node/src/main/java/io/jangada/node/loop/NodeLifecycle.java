package io.jangada.node.loop;

import io.jangada.api.internal.GroupScope;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.NodeId;
import io.jangada.node.Worker;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.Journal;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.observe.LogProviderCheck;
import io.jangada.node.request.AppendListeners;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.thread.CallbackExecutor;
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
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts and stops the threads of a node, and fails the requests that arrive too late. Thread-safe. */
public final class NodeLifecycle<R> {
    private final NodeId self;
    private final NodeLoop<R> loop;

    /** Runs the loop, unless a pool does. */
    private final Rounds rounds;

    private final Journal journal;
    private final Applier<R> applier;
    private final BackgroundWorker background;
    private final SnapshotWorker snapshots;
    private final CallbackExecutor callbacks;
    private final AppendListeners appendListeners;
    private final Clock clock;

    /** The runners in the order of {@link #workers}; empty until the node has threads. */
    private volatile Map<Worker, WorkerRunner> runners = Map.of();

    private volatile boolean closed;
    private volatile boolean stopped;
    private volatile List<BooleanSupplier> usersOfPorts = List.of();

    public NodeLifecycle(
            NodeId self,
            NodeLoop<R> loop,
            Journal journal,
            Applier<R> applier,
            BackgroundWorker background,
            SnapshotWorker snapshots,
            CallbackExecutor callbacks,
            AppendListeners appendListeners,
            Clock clock) {
        this.self = self;
        this.loop = loop;
        this.journal = journal;
        this.applier = applier;
        this.background = background;
        this.snapshots = snapshots;
        this.callbacks = callbacks;
        this.appendListeners = appendListeners;
        this.clock = clock;
        this.rounds = new Rounds(loop.roleName(), clock);
        rounds.add(loop, callbacks.group(), clock, Rounds.Placement.IN_ROUNDS).start();
    }

    public List<Worker> workers() {
        return List.of(rounds, journal, applier, background, snapshots);
    }

    /**
     * Starts a thread for each worker.
     *
     * @param loopExecutor runs the loop instead of a thread; may be null
     */
    public void startThreads(@Nullable ScheduledExecutorService loopExecutor) {
        String name = "jangada-" + self + "-";
        start(
                () -> callbacks.start(name + "callbacks"),
                worker -> worker == rounds && loopExecutor != null
                        ? new ExecutorRunner(worker, clock, loopExecutor)
                        : new WorkerThread(worker, clock, name + worker.roleName()));
    }

    public void startOn(SharedThreads pool) {
        int lane = pool.nextLane();
        start(
                () -> callbacks.startOn(pool.callbacks()),
                worker -> pool.runnerFor(
                        worker == rounds ? rounds.release() : worker, kindOf(worker), clock, callbacks.group(), lane));
    }

    private SharedThreads.Kind kindOf(Worker worker) {
        if (worker == rounds) {
            return SharedThreads.Kind.LOOP;
        }
        if (worker == applier) {
            return SharedThreads.Kind.USER;
        }
        if (worker == journal) {
            return SharedThreads.Kind.DISK;
        }
        return worker == background ? SharedThreads.Kind.CATCH_UP : SharedThreads.Kind.SNAPSHOT;
    }

    private synchronized void start(Runnable startCallbacks, Function<Worker, WorkerRunner> runnerFor) {
        if (closed || !runners.isEmpty()) {
            throw new IllegalStateException(
                    "node " + self + " has already been started or closed; assemble a new node to start again");
        }
        LogProviderCheck.warnOnce();
        startCallbacks.run();
        applier.calls().clearInterrupts();
        loop.watchCalls(new CallWatchdog(self, applier, callbacks, appendListeners, clock.nanoTime()));
        Map<Worker, WorkerRunner> created = new LinkedHashMap<>();
        for (Worker worker : workers()) {
            WorkerRunner shared = worker == journal ? journal.sharedRunner() : null;
            created.put(worker, shared != null ? shared : runnerFor.apply(worker));
        }
        runners = created;
        created.values().forEach(WorkerRunner::start);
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
        if (callbacks.isCurrent() || runners.values().stream().anyMatch(WorkerRunner::isCurrent)) {
            throw new IllegalStateException(GroupScope.inGroup(
                    callbacks.group(),
                    "close() cannot be called in a callback, because it waits for the threads of the"
                            + " node, and this is one of them; call it on another thread"));
        }
        long startNanos = System.nanoTime();
        if (isRunning()) {
            whileRunning.run();
        }
        GroupScope.run(callbacks.group(), () -> stop(limit, System.nanoTime() - startNanos));
    }

    private synchronized void stop(Duration limit, long usedNanos) {
        if (closed) {
            return;
        }
        closed = true;
        Shutdown<R> shutdown = new Shutdown<>(self, loop, journal, applier, snapshots, callbacks, limit, usedNanos);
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
        loop.closed();
        if (runners.values().stream().allMatch(runner -> runner.thread() == null)) {
            applier.failAll(RequestErrors::closed);
            snapshots.failAll(RequestErrors::closed);
        } else {
            applier.failBlockedRequests();
            applier.failSnapshotRequests();
            snapshots.failRequests(RequestErrors::closed);
        }
        appendListeners.close();
    }
}
