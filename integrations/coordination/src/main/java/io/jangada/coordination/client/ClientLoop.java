package io.jangada.coordination.client;

import io.jangada.session.SessionClock;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clock of an instance and its one thread, which runs all classes of this package. Tasks must not block. */
public final class ClientLoop implements SessionClock, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLoop.class);

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, task -> {
        Thread created = new Thread(task, "jangada-coordination");
        created.setDaemon(true);
        return created;
    });

    public ClientLoop() {
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public long epochMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** After {@link #close}, drops timers, and runs other tasks in the calling thread so that their futures end. */
    @Override
    public void after(long delayNanos, Runnable task) {
        try {
            thread.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            if (delayNanos == 0) {
                run(task);
            }
        }
    }

    private synchronized void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A task of the coordination has failed, so this instance may keep or miss locks. Restart it", e);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
