package io.jangada.node.thread;

import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the steps of one worker, one at a time. A signal during a step causes another step. */
final class PooledRunner implements WorkerRunner {
    private static final long SLOW_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Worker worker;
    private final Executor executor;
    private final Executor slowExecutor;
    private final ScheduledExecutorService timer;
    private final Clock clock;
    private boolean queued;
    private boolean signalled;
    private boolean stopping;
    /** The duration of the latest step, or half of the previous value if that is more. */
    private long recentNanos;

    private @Nullable Thread running;
    private @Nullable ScheduledFuture<?> alarm;
    private long alarmAtNanos;

    /** @param slowExecutor runs the steps after a slow one, so that they do not delay quick workers */
    PooledRunner(Worker worker, Executor executor, Executor slowExecutor, ScheduledExecutorService timer, Clock clock) {
        this.worker = worker;
        this.executor = executor;
        this.slowExecutor = slowExecutor;
        this.timer = timer;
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
            (recentNanos >= SLOW_STEP_NANOS ? slowExecutor : executor).execute(this::run);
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
        long startNanos = clock.nanoTime();
        try {
            deadlineNanos = worker.runOnce(startNanos);
        } finally {
            ended(deadlineNanos, clock.nanoTime() - startNanos);
        }
    }

    private synchronized void ended(long deadlineNanos, long stepNanos) {
        recentNanos = Math.max(stepNanos, recentNanos / 2);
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
        return Monitors.await(this, () -> running == null, nanos);
    }

    @Override
    public synchronized @Nullable Thread thread() {
        return running;
    }
}
