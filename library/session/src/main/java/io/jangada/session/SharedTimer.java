package io.jangada.session;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The thread for the timers of all sessions in this process that have no executor of their own. */
final class SharedTimer {
    static final SessionClock CLOCK = SessionClock.on(executor());

    private SharedTimer() {}

    private static ScheduledThreadPoolExecutor executor() {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1);
        executor.setThreadFactory(task -> {
            Thread thread = new Thread(() -> work(task, executor), "jangada-sessions");
            thread.setDaemon(true);
            return thread;
        });
        executor.setKeepAliveTime(10, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** With a full heap, the thread can end without a replacement, and no deadline of a session would follow. */
    private static void work(Runnable worker, ScheduledThreadPoolExecutor executor) {
        boolean replaces = false;
        while (true) {
            try {
                if (replaces) {
                    executor.prestartCoreThread();
                } else {
                    worker.run();
                }
                return;
            } catch (OutOfMemoryError e) {
                replaces = true;
                LockSupport.parkNanos(100_000_000);
            }
        }
    }
}
