package io.jangada.node.thread;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs user code that may block on threads of its own, so that it cannot block the workers of the node: listeners, and
 * the callbacks of futures that fail.
 *
 * <p>There is one thread, which ends after 2 s without work. {@link #addThreadIfStuck} adds more while tasks block.
 * Before {@link #start}, as in a simulation, each task runs at once on the calling thread.
 */
public final class CallbackExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
    private static final int MAX_THREADS = 64;
    private static final long IDLE_SECONDS = 2;

    private volatile @Nullable Executor executor;
    /** The executor if it belongs to this node alone. */
    private volatile @Nullable ThreadPoolExecutor threads;

    private final AtomicInteger unfinished = new AtomicInteger();
    private final Map<Thread, UserCalls.Call> running = new ConcurrentHashMap<>();
    private final AtomicLong callNumber = new AtomicLong();
    private long previouslyCompleted = -1;

    /** Starts using threads with this name. */
    public void start(String name) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        threads = pool;
        executor = pool;
    }

    /** Starts using an executor that several nodes share, and that adds threads while tasks block. */
    public void startOn(Executor shared) {
        executor = shared;
    }

    @Override
    public void execute(Runnable task) {
        Executor pool = executor;
        if (pool == null) {
            task.run();
        } else {
            unfinished.incrementAndGet();
            pool.execute(() -> run(task));
        }
    }

    private void run(Runnable task) {
        Thread thread = Thread.currentThread();
        running.put(thread, new UserCalls.Call(callNumber.incrementAndGet(), "a callback or listener", thread));
        try {
            task.run();
        } finally {
            running.remove(thread);
            unfinished.decrementAndGet();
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

    /**
     * Prepares for the time after the node is closed: threads end as soon as they have no work, and tasks do not wait
     * for others that block, because nothing calls {@link #addThreadIfStuck} then.
     */
    public synchronized void nodeClosed() {
        ThreadPoolExecutor pool = threads;
        if (pool != null) {
            pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
            pool.setMaximumPoolSize(MAX_THREADS);
            pool.setCorePoolSize(MAX_THREADS);
        }
    }

    /** Adds a thread if tasks are queued and none has completed since the previous call. */
    public synchronized void addThreadIfStuck() {
        ThreadPoolExecutor pool = threads;
        if (pool == null || pool.getQueue().isEmpty()) {
            previouslyCompleted = -1;
            return;
        }
        long completed = pool.getCompletedTaskCount();
        if (completed == previouslyCompleted && pool.getCorePoolSize() < MAX_THREADS) {
            int more = pool.getCorePoolSize() + 1;
            pool.setMaximumPoolSize(more);
            pool.setCorePoolSize(more);
        }
        previouslyCompleted = completed;
    }

    /** Creates an executor on the same threads that runs its tasks in order, one at a time. */
    public Executor inOrder() {
        return new InOrder();
    }

    private final class InOrder implements Executor {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean busy;

        @Override
        public void execute(Runnable task) {
            synchronized (this) {
                waiting.add(task);
                if (busy) {
                    return;
                }
                busy = true;
            }
            CallbackExecutor.this.execute(this::runAll);
        }

        private void runAll() {
            for (Runnable next = next(); next != null; next = next()) {
                try {
                    next.run();
                } catch (Throwable e) {
                    LOG.warn("a listener threw an exception; the node continues", e);
                }
            }
        }

        private synchronized @Nullable Runnable next() {
            Runnable next = waiting.poll();
            busy = next != null;
            return next;
        }
    }
}
