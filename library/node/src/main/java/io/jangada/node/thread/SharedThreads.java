package io.jangada.node.thread;

import static java.util.Objects.requireNonNull;

import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import io.jangada.node.WorkerPool;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The threads of a {@link WorkerPool}. Thread-safe. */
public final class SharedThreads {
    /** The kinds of work. Each has its own threads, so that slow work does not block urgent work. */
    public enum Kind {
        LOOP,
        SHARED_LOG,
        DISK,
        SNAPSHOT,
        CATCH_UP,
        USER,
        /** State machines whose recent steps were slow. Listeners share their threads. */
        SLOW_USER
    }

    private static final int MAX_THREADS = 1_024;
    private static final long CHECK_MILLIS = 100;
    /** Ordinary snapshots take longer than callbacks, and more of them at once would only compete for the disk. */
    private static final long SLOW_CHECK_MILLIS = 1_000;

    private static final ThreadLocal<@Nullable SharedThreads> OWNER = new ThreadLocal<>();

    private final Map<Kind, Executor> executors = new EnumMap<>(Kind.class);
    private final List<ExecutorService> fixed = new ArrayList<>();
    private final List<GrowingExecutor> growing = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer;
    private final GrowingExecutor userCode;

    private SharedThreads(String name, int userThreads) {
        timer = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, name + "-timer"));
        timer.setRemoveOnCancelPolicy(true);
        userCode = growing(name + "-user", userThreads, CHECK_MILLIS);
    }

    /** Starts a pool whose threads have names that begin with this one. */
    public static SharedThreads start(String name, WorkerPool.Sizes sizes) {
        SharedThreads pool = new SharedThreads(name, sizes.disks());
        pool.addThreads(Kind.LOOP, name + "-loop", sizes.loops());
        pool.executors.put(Kind.SHARED_LOG, pool.growing(name + "-log", 1, CHECK_MILLIS));
        pool.executors.put(Kind.DISK, pool.growing(name + "-disk", sizes.disks(), CHECK_MILLIS));
        pool.executors.put(Kind.SNAPSHOT, pool.growing(name + "-snapshot", sizes.slow(), SLOW_CHECK_MILLIS));
        pool.executors.put(Kind.CATCH_UP, pool.growing(name + "-catch-up", sizes.slow(), SLOW_CHECK_MILLIS));
        pool.executors.put(Kind.USER, pool.growing(name + "-user-quick", sizes.disks(), CHECK_MILLIS));
        pool.executors.put(Kind.SLOW_USER, pool.userCode);
        return pool;
    }

    /** Starts threads only for timers and listeners. The workers run on this executor. */
    public static SharedThreads on(String name, Executor executor) {
        SharedThreads pool = new SharedThreads(name, 1);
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

    private GrowingExecutor growing(String name, int threads, long checkMillis) {
        GrowingExecutor executor = new GrowingExecutor(threads, MAX_THREADS, named(name));
        timer.scheduleWithFixedDelay(executor::adapt, checkMillis, checkMillis, TimeUnit.MILLISECONDS);
        growing.add(executor);
        return executor;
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

    /** Returns whether the calling thread belongs to this pool. */
    public boolean ownsCurrentThread() {
        return OWNER.get() == this;
    }

    public WorkerRunner runnerFor(Worker worker, Kind kind, Clock clock) {
        Executor executor = requireNonNull(executors.get(kind));
        Executor slow = requireNonNull(executors.get(kind == Kind.USER ? Kind.SLOW_USER : kind));
        return new PooledRunner(worker, executor, slow, timer, clock);
    }

    /** Returns the executor for listeners and callbacks. */
    public Executor callbacks() {
        return userCode;
    }

    /** Ends each thread after its current step. */
    public void close() {
        timer.shutdownNow();
        fixed.forEach(ExecutorService::shutdown);
        growing.forEach(GrowingExecutor::close);
    }
}
