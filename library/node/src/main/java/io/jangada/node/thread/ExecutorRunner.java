package io.jangada.node.thread;

import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a worker that never blocks on the only thread of an executor, which also has other work.
 *
 * <p>Each task needs memory, and the executor can end. So this runner reports an error, and relies on another thread to
 * {@link #takeOver}.
 */
public final class ExecutorRunner implements WorkerRunner {
    private final Worker worker;
    private final Clock clock;
    private final ScheduledExecutorService executor;
    private final Consumer<Throwable> onError;
    private final Runnable step = this::step;
    private final Runnable afterStep = this::afterStep;

    /** True before the start, and from the submission of a step until {@link #afterStep}. */
    private final AtomicBoolean busy = new AtomicBoolean(true);

    private volatile boolean signalled;
    private volatile boolean stopping;
    private final AtomicReference<@Nullable Thread> running = new AtomicReference<>();
    private @Nullable Future<?> timer;
    private long timerNanos;

    public ExecutorRunner(Worker worker, Clock clock, ScheduledExecutorService executor, Consumer<Throwable> onError) {
        this.onError = onError;
        this.worker = worker;
        this.clock = clock;
        this.executor = executor;
        worker.onWork(this::wake);
    }

    @Override
    public void start() {
        executor.execute(step);
    }

    private void wake() {
        if (signalled) {
            return;
        }
        signalled = true;
        if (busy.compareAndSet(false, true)) {
            try {
                executor.execute(step);
            } catch (Throwable e) {
                failed(e);
            }
        }
    }

    private void failed(Throwable cause) {
        // The executor ends after the node is closed, and a closed node fails its requests without a step.
        if (!stopping) {
            onError.accept(cause);
        }
    }

    /** Runs a step on the calling thread, and redirects the worker's signals. Returns the time of the next step. */
    public long takeOver(long nowNanos, Runnable signal) {
        if (!running.compareAndSet(null, Thread.currentThread())) {
            return nowNanos + RETRY_NANOS;
        }
        try {
            worker.onWork(signal);
            return stopping ? Long.MAX_VALUE : worker.runOnce(nowNanos);
        } finally {
            running.set(null);
        }
    }

    private void step() {
        if (!running.compareAndSet(null, Thread.currentThread())) {
            return;
        }
        try {
            if (!stopping) {
                signalled = false;
                long nowNanos = clock.nanoTime();
                wakeAt(worker.runOnce(nowNanos), nowNanos);
                executor.execute(afterStep);
            }
        } catch (Throwable e) {
            failed(e);
        } finally {
            running.set(null);
        }
    }

    /** Runs after the tasks that the step has submitted, such as writes to sockets. */
    private void afterStep() {
        busy.set(false);
        if (signalled && !stopping && busy.compareAndSet(false, true)) {
            // An event loop reads its sockets before a scheduled task, but not between tasks that submit each other.
            try {
                executor.schedule(step, 0, TimeUnit.NANOSECONDS);
            } catch (Throwable e) {
                failed(e);
            }
        }
    }

    /** Keeps an earlier timer, because most steps postpone the deadline, and an early step is harmless. */
    private void wakeAt(long deadlineNanos, long stepNanos) {
        if (deadlineNanos == Long.MAX_VALUE) {
            return;
        }
        if (deadlineNanos - stepNanos <= 0) {
            signalled = true;
        } else if (timer == null || deadlineNanos - timerNanos < 0) {
            if (timer != null) {
                timer.cancel(false);
            }
            timerNanos = deadlineNanos;
            timer = executor.schedule(this::timerExpired, deadlineNanos - clock.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private void timerExpired() {
        timer = null;
        wake();
    }

    @Override
    public void stop() {
        stopping = true;
    }

    @Override
    public @Nullable Thread thread() {
        return running.get();
    }
}
