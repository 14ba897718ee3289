package io.jangada.node;

import io.jangada.api.spi.Clock;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts and stops the threads of a node, and fails the requests that arrive too late. Thread-safe. */
final class NodeLifecycle<R> {
    private final NodeId self;
    private final NodeLoop<R> loop;
    private final Workers<R> workers;
    private final CallbackExecutor callbacks;
    private final AppendListeners appendListeners;
    private final Clock clock;
    private volatile List<WorkerRunner> runners = List.of();
    private volatile boolean closed;
    private volatile boolean stopped;
    private volatile boolean portsInUse;

    NodeLifecycle(
            NodeId self,
            NodeLoop<R> loop,
            Workers<R> workers,
            CallbackExecutor callbacks,
            AppendListeners appendListeners,
            Clock clock) {
        this.self = self;
        this.loop = loop;
        this.workers = workers;
        this.callbacks = callbacks;
        this.appendListeners = appendListeners;
        this.clock = clock;
    }

    /** Returns the loop and then the other workers, in the order of {@link Workers#all}. */
    List<Worker> workers() {
        List<Worker> all = new ArrayList<>();
        all.add(loop);
        all.addAll(workers.all());
        return List.copyOf(all);
    }

    /** @param loopExecutor runs the loop; null to give it a thread like the other workers */
    void startThreads(@Nullable ScheduledExecutorService loopExecutor) {
        String name = "jangada-" + self + "-";
        start(
                () -> callbacks.start(name + "callbacks"),
                worker -> worker == loop && loopExecutor != null
                        ? new ExecutorRunner(worker, clock, loopExecutor)
                        : new WorkerThread(worker, clock, name + worker.roleName()));
    }

    void startOn(WorkerPool pool) {
        start(() -> callbacks.startOn(pool.callbacks()), worker -> pool.runnerFor(worker, kindOf(worker), clock));
    }

    private WorkerPool.Kind kindOf(Worker worker) {
        if (worker == loop) {
            return WorkerPool.Kind.LOOP;
        }
        if (worker == workers.applier()) {
            return WorkerPool.Kind.USER;
        }
        return worker == workers.journal() ? WorkerPool.Kind.DISK : WorkerPool.Kind.SLOW;
    }

    private synchronized void start(Runnable startCallbacks, Function<Worker, WorkerRunner> runnerFor) {
        if (closed || !runners.isEmpty()) {
            throw new IllegalStateException(
                    "node " + self + " has already been started or closed; assemble a new node to start again");
        }
        LogProviderCheck.warnOnce();
        startCallbacks.run();
        workers.applier().calls().clearInterrupts();
        loop.watchCalls(new CallWatchdog(self, workers.applier(), callbacks, appendListeners, clock.nanoTime()));
        runners = workers().stream().map(runnerFor).toList();
        runners.forEach(WorkerRunner::start);
    }

    /** Returns whether the node has been started and is not closed. */
    boolean isRunning() {
        return !closed && !runners.isEmpty();
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns whether a worker of this closed node still uses the ports, because a disk hangs. */
    boolean portsInUse() {
        return portsInUse;
    }

    /** Stops the threads and fails all open requests, within this limit. */
    void close(Duration limit) {
        // Check this before taking the monitor, because the thread that holds it waits for the threads of the node.
        if (callbacks.isCurrent() || runners.stream().anyMatch(WorkerRunner::isCurrent)) {
            throw new IllegalStateException(
                    "close() cannot be called in a callback, because it waits for the threads of the"
                            + " node, and this is one of them; call it on another thread");
        }
        stop(limit);
    }

    private synchronized void stop(Duration limit) {
        if (closed) {
            return;
        }
        closed = true;
        Shutdown<R> shutdown = new Shutdown<>(self, loop, workers, callbacks, limit);
        shutdown.stop(runners);
        portsInUse = shutdown.portsInUse();
        stopped = true;
        failOpenRequests();
        shutdown.awaitCallbacks();
    }

    /**
     * Fails a request that was queued while the node stopped. Each thread that queues a request calls this afterwards,
     * because no worker may have seen the request.
     */
    void requestQueued() {
        if (stopped) {
            failOpenRequests();
        }
    }

    private synchronized void failOpenRequests() {
        loop.closed();
        if (runners.stream().allMatch(runner -> runner.thread() == null)) {
            workers.applier().failAll(RequestErrors::closed);
            workers.snapshots().failAll(RequestErrors::closed);
        } else {
            workers.applier().calls().borrow(call -> workers.applier().relieve(RequestErrors::failClosed));
            workers.applier().trigger().failAll(RequestErrors::closed);
            workers.snapshots().failRequests(RequestErrors::closed);
        }
        appendListeners.close();
    }
}
