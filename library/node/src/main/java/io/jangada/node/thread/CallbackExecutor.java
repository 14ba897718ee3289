package io.jangada.node.thread;

import io.jangada.api.GroupId;
import io.jangada.api.internal.FullHeap;
import io.jangada.api.internal.GroupScope;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs user code that may block on threads of its own, so that it cannot block the workers of the node: listeners, and
 * the callbacks of futures that fail.
 *
 * <p>Before {@link #start}, as in a simulation, each task runs at once on the calling thread.
 */
public final class CallbackExecutor implements Executor {
    private static final int MAX_THREADS = 64;

    private final @Nullable GroupId group;
    private volatile @Nullable Executor executor;
    /** The executor if it belongs to this node alone. */
    private volatile @Nullable GrowingExecutor own;

    private final AtomicInteger unfinished = new AtomicInteger();
    private final Map<Thread, UserCalls.Call> running = new ConcurrentHashMap<>();
    private final AtomicLong callNumber = new AtomicLong();

    private final OpenCalls openCalls = new OpenCalls();

    /** @param group the group of the node if it runs on a host, otherwise null */
    public CallbackExecutor(@Nullable GroupId group) {
        this.group = group;
    }

    /** Returns the group that log lines and exceptions name; null if the node runs on no host. */
    public @Nullable GroupId group() {
        return group;
    }

    /** Returns the calls whose futures use this executor. */
    public OpenCalls openCalls() {
        return openCalls;
    }

    /** Starts using threads with this name. */
    public void start(String name) {
        own = new GrowingExecutor(1, MAX_THREADS, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        executor = own;
    }

    /** Starts using an executor that several nodes share, and that adds threads while tasks block. */
    public void startOn(Executor shared) {
        executor = shared;
    }

    @Override
    public void execute(Runnable task) {
        execute(task, false);
    }

    /** Runs an idempotent task, and repeats it while the heap is full. */
    public void executeUntilDone(Runnable task) {
        execute(task, true);
    }

    private void execute(Runnable task, boolean repeats) {
        Executor pool = executor;
        if (pool == null) {
            task.run();
        } else {
            Runnable attempt = () -> run(task);
            Runnable work = repeats ? FullHeap.repeating(attempt) : attempt;
            Runnable counted = () -> {
                try {
                    work.run();
                } finally {
                    unfinished.decrementAndGet();
                }
            };
            unfinished.incrementAndGet();
            pool.execute(counted);
        }
    }

    private void run(Runnable task) {
        Thread thread = Thread.currentThread();
        running.put(thread, new UserCalls.Call(callNumber.incrementAndGet(), "a callback or listener", thread));
        try {
            GroupScope.run(group, task);
        } finally {
            running.remove(thread);
        }
    }

    /** Returns the calls that have not returned. */
    public List<UserCalls.Call> running() {
        return List.copyOf(running.values());
    }

    /** Returns whether the calling thread runs one of the tasks. */
    public boolean isCurrent() {
        return running.containsKey(Thread.currentThread());
    }

    /** Returns whether all tasks have returned. */
    public boolean isIdle() {
        return unfinished.get() == 0;
    }

    /** Closes the threads that belong to this node alone. See {@link GrowingExecutor#close}. */
    public void nodeClosed() {
        GrowingExecutor threads = own;
        if (threads != null) {
            threads.close();
        }
    }

    /** Adapts the threads that belong to this node alone. See {@link GrowingExecutor#adapt}. */
    public void addThreadsIfStuck() {
        GrowingExecutor threads = own;
        if (threads != null) {
            threads.adapt();
        }
    }
}
