package io.jangada.objects.outcome;

import io.jangada.session.SessionClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs short tasks on one thread, and adds threads while tasks are slow or block. Waking several threads for a burst of
 * short tasks costs more than the tasks. Thread-safe.
 */
public final class SparingExecutor implements Executor {
    private static final long SLOW_NANOS = 200_000;

    /** The longest delay for a task that arrives just before a running one blocks. */
    private static final long WATCH_NANOS = 2_000_000;

    private final Executor threads;
    private final SessionClock clock;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int workers;
    private long lastStartNanos;

    /** True from the request for a worker until it takes its first task. */
    private boolean wakes;

    /** True if the latest task that has ended was slow, so the next ones probably are too. */
    private boolean wasSlow;

    private boolean watches;

    /** @param threads runs the workers. The tasks must not throw */
    public SparingExecutor(Executor threads, SessionClock clock) {
        this.threads = threads;
        this.clock = clock;
    }

    @Override
    public void execute(Runnable task) {
        boolean needsWorker;
        synchronized (this) {
            waiting.add(task);
            needsWorker = needsWorker();
        }
        startIf(needsWorker);
    }

    private void startIf(boolean needsWorker) {
        try {
            if (needsWorker) {
                threads.execute(this::work);
            }
        } catch (Error e) {
            synchronized (this) {
                wakes = false;
                workers--;
            }
            throw e;
        }
    }

    private boolean needsWorker() {
        if (wakes || waiting.isEmpty()) {
            return false;
        }
        wakes = workers == 0 || wasSlow || clock.nanoTime() - lastStartNanos > SLOW_NANOS;
        if (wakes) {
            workers++;
        } else {
            watchLater();
        }
        return wakes;
    }

    private void watchLater() {
        if (!watches) {
            watches = true;
            clock.after(WATCH_NANOS, this::watch);
        }
    }

    private void watch() {
        boolean needsWorker;
        synchronized (this) {
            watches = false;
            needsWorker = needsWorker();
        }
        startIf(needsWorker);
    }

    private void work() {
        long startNanos = clock.nanoTime();
        for (Runnable task = next(true, startNanos, startNanos); task != null; ) {
            task.run();
            long endNanos = clock.nanoTime();
            task = next(false, startNanos, endNanos);
            startNanos = endNanos;
            boolean _ = task != null && Thread.interrupted(); // An interrupt must not reach another task.
        }
    }

    private @Nullable Runnable next(boolean isFirst, long previousNanos, long nowNanos) {
        Runnable task;
        boolean needsWorker = false;
        synchronized (this) {
            wakes &= !isFirst;
            wasSlow = isFirst ? wasSlow : nowNanos - previousNanos > SLOW_NANOS;
            task = waiting.poll();
            if (task == null) {
                workers--;
            } else {
                lastStartNanos = nowNanos;
                needsWorker = (wasSlow || !watches) && needsWorker();
            }
        }
        startIf(needsWorker);
        return task;
    }
}
