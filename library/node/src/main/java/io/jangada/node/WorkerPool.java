package io.jangada.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.spi.Clock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Threads that the nodes of several groups share in one process.
 *
 * <p>There are four kinds of threads, so that slow work does not block urgent work: for the protocol; for logs; for
 * snapshots and for reads for followers that lag behind; and for state machines and listeners. The pool adds threads of
 * the last kind while user code blocks them.
 *
 * <p>Thread-safe. Close the pool after its nodes.
 */
public final class WorkerPool implements AutoCloseable {

    /**
     * The number of threads of each kind; at least 1.
     *
     * @param loops the threads for the protocol
     * @param disks the threads for the logs. Each sync blocks one of them. The state machines get as many.
     * @param slow the threads for snapshots and for reads for followers that lag behind
     */
    public record Sizes(int loops, int disks, int slow) {
        public Sizes {
            if (loops < 1 || disks < 1 || slow < 1) {
                throw new IllegalArgumentException("loops is " + loops + ", disks is " + disks + " and slow is " + slow
                        + "; a pool needs at least one thread of each kind");
            }
        }
    }

    enum Kind {
        LOOP,
        DISK,
        SLOW,
        USER
    }

    private static final ThreadLocal<@Nullable WorkerPool> OWNER = new ThreadLocal<>();

    private final Map<Kind, Executor> executors = new EnumMap<>(Kind.class);
    private final List<ExecutorService> fixed = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer;
    private final GrowingExecutor userCode;

    private WorkerPool(String name, int userThreads) {
        timer = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, name + "-timer"));
        timer.setRemoveOnCancelPolicy(true);
        userCode = new GrowingExecutor(userThreads, named(name + "-user")).watchedBy(timer);
    }

    /** Starts a pool whose threads have names that begin with this one. */
    public static WorkerPool start(String name, Sizes sizes) {
        WorkerPool pool = new WorkerPool(name, sizes.disks());
        pool.addThreads(Kind.LOOP, name + "-loop", sizes.loops());
        pool.addThreads(Kind.DISK, name + "-disk", sizes.disks());
        pool.addThreads(Kind.SLOW, name + "-slow", sizes.slow());
        pool.executors.put(Kind.USER, pool.userCode);
        return pool;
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
        requireNonNull(executor, "executor");
        WorkerPool pool = new WorkerPool(name, 1);
        Executor guarded = new GuardedExecutor(executor, pool.userCode);
        for (Kind kind : Kind.values()) {
            pool.executors.put(kind, guarded);
        }
        return pool;
    }

    private void addThreads(Kind kind, String name, int threads) {
        // Each worker is in the queue at most once, so the number of workers bounds the queue.
        ExecutorService executor = Executors.newFixedThreadPool(threads, named(name));
        fixed.add(executor);
        executors.put(kind, executor);
    }

    private ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> new Thread(
                () -> {
                    OWNER.set(this);
                    task.run();
                },
                name + "-" + number.incrementAndGet());
    }

    /** Returns whether the calling thread belongs to this pool. It must then not wait for the nodes of the pool. */
    public boolean ownsCurrentThread() {
        return OWNER.get() == this;
    }

    WorkerRunner runnerFor(Worker worker, Kind kind, Clock clock) {
        return new PooledRunner(worker, requireNonNull(executors.get(kind)), clock);
    }

    /** Returns the executor for listeners and callbacks. */
    Executor callbacks() {
        return userCode;
    }

    /** Ends each thread after its current step. */
    @Override
    public void close() {
        timer.shutdownNow();
        fixed.forEach(ExecutorService::shutdown);
        userCode.close();
    }

    /** Runs the steps of one worker, one at a time. A signal during a step causes another step. */
    private final class PooledRunner implements WorkerRunner {
        private final Worker worker;
        private final Executor executor;
        private final Clock clock;
        private boolean queued;
        private boolean signalled;
        private boolean stopping;
        private @Nullable Thread running;
        private @Nullable ScheduledFuture<?> alarm;
        private long alarmAtNanos;

        PooledRunner(Worker worker, Executor executor, Clock clock) {
            this.worker = worker;
            this.executor = executor;
            this.clock = clock;
        }

        @Override
        public void start() {
            worker.onWork(this::wake);
            wake();
        }

        private synchronized void wake() {
            if (queued || stopping) {
                return;
            }
            if (running == null) {
                queued = true;
                executor.execute(this::run);
            } else {
                signalled = true;
            }
        }

        private void run() {
            synchronized (this) {
                queued = false;
                if (stopping) {
                    return;
                }
                signalled = false;
                running = Thread.currentThread();
            }
            // User code may have interrupted this thread. That must not affect a custom store or other user code.
            boolean unused = Thread.interrupted();
            long deadlineNanos = Long.MAX_VALUE;
            try {
                deadlineNanos = worker.runOnce(clock.nanoTime());
            } finally {
                ended(deadlineNanos);
            }
        }

        private synchronized void ended(long deadlineNanos) {
            running = null;
            notifyAll();
            if (signalled) {
                wake();
            } else if (deadlineNanos != Long.MAX_VALUE && !stopping) {
                setAlarm(deadlineNanos);
            }
        }

        /** Keeps an earlier alarm: an unnecessary step costs less than a new alarm after each step. */
        private void setAlarm(long deadlineNanos) {
            if (alarm != null && alarmAtNanos - deadlineNanos <= 0) {
                return;
            }
            cancelAlarm();
            long wait = deadlineNanos - clock.nanoTime();
            if (wait <= 0) {
                wake();
            } else {
                alarmAtNanos = deadlineNanos;
                alarm = timer.schedule(this::alarmReached, wait, TimeUnit.NANOSECONDS);
            }
        }

        private synchronized void alarmReached() {
            alarm = null;
            wake();
        }

        private void cancelAlarm() {
            ScheduledFuture<?> current = alarm;
            if (current != null) {
                current.cancel(false);
                alarm = null;
            }
        }

        @Override
        public synchronized boolean isCurrent() {
            return running == Thread.currentThread();
        }

        @Override
        public synchronized void stop() {
            stopping = true;
            cancelAlarm();
        }

        @Override
        public synchronized boolean awaitEnd(long nanos) {
            long untilNanos = System.nanoTime() + nanos;
            boolean interrupted = false;
            for (long left = nanos; running != null && left > 0; left = untilNanos - System.nanoTime()) {
                try {
                    TimeUnit.NANOSECONDS.timedWait(this, Math.max(left, 1_000_000));
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            return running == null;
        }

        @Override
        public synchronized @Nullable Thread thread() {
            return running;
        }
    }
}
