package io.jangada.coordination.client;

import io.jangada.session.SessionClock;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock of an instance and its one thread, which runs all classes of this package. Tasks must not block.
 *
 * <p>The thread waits without allocating, so it survives a full heap. The threads of the JDK's executors do not.
 */
public final class ClientLoop implements SessionClock, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLoop.class);
    private static final long RETRY_NANOS = 100_000_000;

    /** @param dueNanos counts from the start of the loop */
    private record Task(long dueNanos, long number, Runnable action) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));

    private final long startNanos = System.nanoTime();
    private final Thread thread = new Thread(this::runTasks, "jangada-coordination");
    private long lastNumber;

    /** The time of the close, from the start of the loop. Tasks that were due then still run. */
    private long closedNanos = Long.MAX_VALUE;

    private volatile @Nullable Throwable failure;
    private Consumer<Throwable> onFailure = cause -> {};
    private boolean failureHandled;

    public ClientLoop() {
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public long epochMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** Sets the action that follows a failure, before any other task. With a full heap, it is repeated. */
    public synchronized void onFailure(Consumer<Throwable> action) {
        onFailure = action;
        failureHandled = false;
        LockSupport.unpark(thread);
    }

    /** Records that a task has failed or is lost. Needs no memory. */
    public void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
            LockSupport.unpark(thread);
        }
    }

    /** After {@link #close}, drops timers, and runs other tasks in the calling thread so that their futures end. */
    @Override
    public void after(long delayNanos, Runnable task) {
        try {
            if (!add(delayNanos, task) && delayNanos == 0) {
                run(task);
            }
        } catch (OutOfMemoryError e) {
            fail(e);
            throw e;
        }
    }

    private boolean add(long delayNanos, Runnable action) {
        synchronized (tasks) {
            if (closedNanos != Long.MAX_VALUE) {
                return false;
            }
            long dueNanos = elapsedNanos() + Math.max(0, Math.min(delayNanos, Long.MAX_VALUE / 2));
            tasks.add(new Task(dueNanos, ++lastNumber, action));
            if (tasks.element().number == lastNumber) {
                LockSupport.unpark(thread);
            }
            return true;
        }
    }

    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    private void runTasks() {
        boolean continues = true;
        while (continues) {
            try {
                handleFailure();
                continues = runNext();
            } catch (Throwable e) {
                fail(e);
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private synchronized void handleFailure() {
        Throwable cause = failure;
        if (cause != null && !failureHandled) {
            onFailure.accept(cause);
            LOG.error("A task of the coordination has failed. This instance loses its locks; restart it", cause);
            failureHandled = true;
        }
    }

    /** Runs a due task, or waits for one. Returns false after the last task. */
    private boolean runNext() {
        Task due;
        long waitNanos;
        synchronized (tasks) {
            Task first = tasks.peek();
            if (closedNanos != Long.MAX_VALUE && (first == null || first.dueNanos > closedNanos)) {
                tasks.clear();
                return false;
            }
            waitNanos = first == null ? Long.MAX_VALUE : first.dueNanos - elapsedNanos();
            due = waitNanos <= 0 ? tasks.remove() : null;
        }
        // With the interrupt status set, the thread would not sleep.
        boolean _ = Thread.interrupted();
        if (due != null) {
            run(due.action);
        } else if (failure == null || isFailureHandled()) {
            LockSupport.parkNanos(this, waitNanos);
        }
        return true;
    }

    private synchronized boolean isFailureHandled() {
        return failureHandled;
    }

    private synchronized void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    @Override
    public void close() {
        synchronized (tasks) {
            closedNanos = Math.min(closedNanos, elapsedNanos());
        }
        LockSupport.unpark(thread);
    }
}
