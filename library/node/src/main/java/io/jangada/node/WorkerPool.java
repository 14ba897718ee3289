package io.jangada.node;

import static java.util.Objects.requireNonNull;

import io.jangada.node.thread.SharedThreads;
import java.util.concurrent.Executor;

/**
 * Threads that the nodes of several groups share in one process.
 *
 * <p>There are five kinds of threads, so that slow work does not block urgent work: for the protocol; for logs; for
 * writing snapshots; for the catch-up of followers; and for state machines and listeners. Except for the protocol, the
 * pool adds threads while tasks wait and none completes, so blocked groups do not stop the others. Quick state machines
 * have separate threads, and so has the shared log of a host.
 *
 * <p>Thread-safe. Close the pool after its nodes.
 */
public final class WorkerPool implements AutoCloseable {

    /**
     * The number of threads of each kind; at least 1.
     *
     * @param loops the threads for the protocol. Each owns a part of the groups, and has a second thread for their
     *     state machines while these are very quick.
     * @param disks the threads for logs that are not shared. Each sync blocks one of them. The quick state machines get
     *     as many, and so do the slow ones.
     * @param slow the threads that write snapshots. The catch-up of followers gets as many.
     */
    public record Sizes(int loops, int disks, int slow) {
        public Sizes {
            if (loops < 1 || disks < 1 || slow < 1) {
                throw new IllegalArgumentException("loops is " + loops + ", disks is " + disks + " and slow is " + slow
                        + "; a pool needs at least one thread of each kind");
            }
        }
    }

    final SharedThreads threads;

    private WorkerPool(SharedThreads threads) {
        this.threads = threads;
    }

    /** Starts a pool whose threads have names that begin with this one. */
    public static WorkerPool start(String name, Sizes sizes) {
        return new WorkerPool(SharedThreads.start(name, sizes.loops(), sizes.disks(), sizes.slow()));
    }

    /**
     * Starts a pool that runs all workers on an executor. The pool has its own threads only for timers and listeners,
     * and does not shut the executor down.
     *
     * <ul>
     *   <li>A node has up to five tasks at a time, and four of them can block. With fewer free threads, a slow disk or
     *       state machine delays heartbeats.
     *   <li>The executor must run each task that it accepts, and must not interrupt it: an interrupt could fail a state
     *       machine or a custom store.
     *   <li>If the executor rejects a task or runs it on the calling thread, the pool logs a warning and uses a thread
     *       of its own.
     * </ul>
     */
    public static WorkerPool on(String name, Executor executor) {
        return new WorkerPool(SharedThreads.on(name, requireNonNull(executor, "executor")));
    }

    /** Returns whether the calling thread belongs to this pool. It must then not wait for the nodes of the pool. */
    public boolean ownsCurrentThread() {
        return threads.ownsCurrentThread();
    }

    /** Ends each thread after its current step. */
    @Override
    public void close() {
        threads.close();
    }
}
