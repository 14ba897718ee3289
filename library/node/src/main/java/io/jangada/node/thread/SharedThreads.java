package io.jangada.node.thread;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The threads of a {@code WorkerPool}. Thread-safe. */
public final class SharedThreads {
    /** The kinds of work. Each has its own threads, so that slow work does not block urgent work. */
    public enum Kind {
        LOOP,
        SHARED_LOG,
        DISK,
        SNAPSHOT,
        CATCH_UP,
        USER
    }

    private static final long STUCK_CHECK_MILLIS = 50;
    private static final int MAX_THREADS = 1_024;
    private static final long CHECK_MILLIS = 100;
    /** Ordinary snapshots take longer than callbacks, and more of them at once would only compete for the disk. */
    private static final long SLOW_CHECK_MILLIS = 1_000;

    private final Map<Kind, Executor> executors = new EnumMap<>(Kind.class);
    private final List<Lane> loops = new ArrayList<>();
    private final List<Lane> appliers = new ArrayList<>();
    private final AtomicInteger nodes = new AtomicInteger();

    /** The timer of the workers that never run in rounds. */
    private final Alarms alarms = new Alarms();

    private final List<GrowingExecutor> growing = new ArrayList<>();
    private final WorkerThread timer;
    private final GrowingExecutor userCode;

    private SharedThreads(String name, int userThreads) {
        timer = new WorkerThread(alarms, Clock.SYSTEM, name + "-timer");
        userCode = growing(name + "-user", userThreads, CHECK_MILLIS);
    }

    /** Starts a pool whose threads have names that begin with this one. */
    public static SharedThreads start(String name, int loops, int disks, int slow) {
        SharedThreads pool = new SharedThreads(name, disks);
        pool.addLanes(pool.loops, name + "-loop", loops);
        pool.addLanes(pool.appliers, name + "-user-rounds", loops);
        pool.executors.put(Kind.SHARED_LOG, pool.growing(name + "-log", 1, CHECK_MILLIS));
        pool.executors.put(Kind.DISK, pool.growing(name + "-disk", disks, CHECK_MILLIS));
        pool.executors.put(Kind.SNAPSHOT, pool.growing(name + "-snapshot", slow, SLOW_CHECK_MILLIS));
        pool.executors.put(Kind.CATCH_UP, pool.growing(name + "-catch-up", slow, SLOW_CHECK_MILLIS));
        pool.executors.put(Kind.USER, pool.growing(name + "-user-quick", disks, CHECK_MILLIS));
        pool.timer.start();
        return pool;
    }

    /** Starts threads only for timers and listeners. The workers run on this executor. */
    public static SharedThreads on(String name, Executor executor) {
        SharedThreads pool = new SharedThreads(name, 1);
        Executor guarded = new GuardedExecutor(executor, pool.userCode);
        for (Kind kind : Kind.values()) {
            pool.executors.put(kind, guarded);
        }
        pool.timer.start();
        return pool;
    }

    private void addLanes(List<Lane> lanes, String name, int count) {
        ThreadFactory threads = named(name);
        for (int i = 0; i < count; i++) {
            lanes.add(new Lane(new Rounds(name, Clock.SYSTEM), threads));
        }
        alarms.checks.add(new Check(() -> lanes.forEach(Lane::relieve), STUCK_CHECK_MILLIS));
    }

    private GrowingExecutor growing(String name, int threads, long checkMillis) {
        GrowingExecutor executor = new GrowingExecutor(threads, MAX_THREADS, named(name));
        alarms.checks.add(new Check(executor::adapt, checkMillis));
        growing.add(executor);
        return executor;
    }

    private ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> new OwnedThread(this, task, name + "-" + number.incrementAndGet());
    }

    private static final class OwnedThread extends Thread {
        private final SharedThreads owner;

        OwnedThread(SharedThreads owner, Runnable task, String name) {
            super(task, name);
            this.owner = owner;
        }
    }

    /** Returns whether the calling thread belongs to this pool. */
    public boolean ownsCurrentThread() {
        return Thread.currentThread() instanceof OwnedThread thread && thread.owner == this;
    }

    /** Returns the number of the threads that own the next node. */
    public int nextLane() {
        return loops.isEmpty() ? 0 : Math.floorMod(nodes.getAndIncrement(), loops.size());
    }

    /** Returns a runner for a worker that belongs to no group. */
    public WorkerRunner runnerFor(Worker worker, Kind kind, Clock clock) {
        return runnerFor(worker, kind, clock, null, 0);
    }

    public WorkerRunner runnerFor(Worker worker, Kind kind, Clock clock, @Nullable GroupId group, int lane) {
        if (kind == Kind.LOOP && !loops.isEmpty()) {
            return loops.get(lane).rounds.add(worker, group, clock, Rounds.Placement.IN_ROUNDS);
        }
        Executor executor = requireNonNull(executors.get(kind));
        if (kind == Kind.USER && !appliers.isEmpty()) {
            Rounds.Placement byDuration = nanos ->
                    nanos < Rounds.SHORT_STEP_NANOS ? null : nanos < Rounds.SLOW_STEP_NANOS ? executor : userCode;
            return appliers.get(lane).rounds.add(worker, group, clock, byDuration);
        }
        return alarms.add(worker, group, clock, nanos -> executor);
    }

    /** Returns the executor for listeners and callbacks. */
    public Executor callbacks() {
        return userCode;
    }

    /** Ends each thread after its current step. */
    public void close() {
        timer.stop();
        loops.forEach(Lane::close);
        appliers.forEach(Lane::close);
        growing.forEach(GrowingExecutor::close);
    }

    /** Rounds that also run the periodic checks. As members, these would cause a search of all deadlines each time. */
    private static final class Alarms extends Rounds {
        final List<Check> checks = new ArrayList<>();

        Alarms() {
            super("timer", Clock.SYSTEM);
        }

        @Override
        public long runOnce(long nowNanos) {
            long nextNanos = super.runOnce(nowNanos);
            for (Check check : checks) {
                nextNanos = Math.min(nextNanos, check.runIfDue(nowNanos));
            }
            return nextNanos;
        }
    }

    private static final class Check {
        private final Runnable action;
        private final long pauseNanos;
        private long dueNanos = Long.MIN_VALUE;

        Check(Runnable action, long pauseMillis) {
            this.action = action;
            this.pauseNanos = TimeUnit.MILLISECONDS.toNanos(pauseMillis);
        }

        /** Returns the time of the next run. */
        long runIfDue(long nowNanos) {
            if (nowNanos >= dueNanos) {
                try {
                    action.run();
                } finally {
                    dueNanos = Clock.SYSTEM.nanoTime() + pauseNanos;
                }
            }
            return dueNanos;
        }
    }

    /** The thread of some rounds. If a step blocks while other work waits, a new thread continues the rounds. */
    private static final class Lane {
        private final Rounds rounds;
        private final ThreadFactory threads;
        private WorkerThread thread;
        private boolean closed;

        Lane(Rounds rounds, ThreadFactory threads) {
            this.rounds = rounds;
            this.threads = threads;
            this.thread = new WorkerThread(rounds, Clock.SYSTEM, threads);
            thread.start();
        }

        synchronized void relieve() {
            if (!closed && rounds.isStuck()) {
                thread.stop();
                rounds.disperse();
                // If this fails, the rounds stay stuck, so a later check tries again.
                thread = new WorkerThread(rounds, Clock.SYSTEM, threads);
                thread.start();
            }
        }

        synchronized void close() {
            closed = true;
            thread.stop();
        }
    }
}
