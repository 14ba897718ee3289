package io.jangada.node.thread;

import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one worker on a thread of its own, which sleeps until there is work or a deadline. */
public final class WorkerThread implements WorkerRunner {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerThread.class);
    private static final long LOG_PAUSE_NANOS = 10_000_000_000L;

    private final Worker worker;
    private final Clock clock;
    private final Thread thread;
    private final AtomicBoolean signalled = new AtomicBoolean();
    private volatile boolean stopping;
    private long nextLogNanos = Long.MIN_VALUE;

    public WorkerThread(Worker worker, Clock clock, String name) {
        this(worker, clock, task -> new Thread(task, name));
    }

    WorkerThread(Worker worker, Clock clock, ThreadFactory threads) {
        this.worker = worker;
        this.clock = clock;
        this.thread = threads.newThread(this::run);
        worker.onWork(this::wake);
    }

    @Override
    public void start() {
        thread.start();
    }

    private void wake() {
        if (!signalled.get() && signalled.compareAndSet(false, true)) {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        while (!stopping) {
            signalled.set(false);
            // User code may have interrupted this thread. The thread could not sleep then.
            boolean _ = Thread.interrupted();
            long deadline = step();
            // The step may have parked and consumed the permit of stop(), so check the flag again before sleeping.
            if (!signalled.get() && !stopping) {
                sleepUntil(deadline);
            }
        }
    }

    private long step() {
        try {
            return worker.runOnce(clock.nanoTime());
        } catch (Throwable e) {
            long nowNanos = clock.nanoTime();
            if (nowNanos >= nextLogNanos && log(e)) {
                nextLogNanos = nowNanos + LOG_PAUSE_NANOS;
            }
            return nowNanos + RETRY_NANOS;
        }
    }

    private boolean log(Throwable cause) {
        try {
            LOG.error("a step of the thread {} has failed; the thread continues", thread.getName(), cause);
            return true;
        } catch (Throwable e) {
            return false;
        }
    }

    private void sleepUntil(long deadlineNanos) {
        if (deadlineNanos == Long.MAX_VALUE) {
            LockSupport.park(this);
        } else {
            long wait = deadlineNanos - clock.nanoTime();
            if (wait > 0) {
                LockSupport.parkNanos(this, wait);
            }
        }
    }

    @Override
    public void stop() {
        stopping = true;
        LockSupport.unpark(thread);
    }

    @Override
    public @Nullable Thread thread() {
        return thread.isAlive() ? thread : null;
    }
}
