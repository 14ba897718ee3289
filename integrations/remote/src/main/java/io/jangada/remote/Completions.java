package io.jangada.remote;

import io.jangada.session.SessionClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks that complete the futures of a client, and with them the callbacks of the user.
 *
 * <p>One worker runs all tasks that a pass of the network thread has produced, because waking a thread costs more than
 * the rest of a request. More workers start only while all workers are in callbacks and further tasks wait.
 */
final class Completions {
    private static final long CHECK_INTERVAL_NANOS = 2_000_000;

    private final Executor network;
    private final Executor threads;
    private final SessionClock timer;

    /** The tasks of the current pass. Used only by the network thread. */
    private final List<Runnable> collected = new ArrayList<>();

    // The lock of this object guards the following fields.
    private final Queue<Runnable> ready = new ArrayDeque<>();
    private int workers;
    private int busyWorkers;
    private long takenTasks;
    private boolean checkIsDue;

    /** @param timer must outlive the network thread, because callbacks can block after the client is closed */
    Completions(Executor network, Executor threads, SessionClock timer) {
        this.network = network;
        this.threads = threads;
        this.timer = timer;
    }

    /** Adds a task that throws no exception. Called by the network thread. */
    void add(Runnable task) {
        if (collected.isEmpty()) {
            network.execute(this::release);
        }
        collected.add(task);
    }

    private synchronized void release() {
        boolean unattended = ready.isEmpty() && busyWorkers == workers;
        ready.addAll(collected);
        collected.clear();
        checkLater();
        if (unattended) {
            startWorkers(1);
        }
    }

    private void checkLater() {
        if (!checkIsDue && !ready.isEmpty()) {
            checkIsDue = true;
            long expectedTasks = takenTasks + ready.size();
            timer.after(CHECK_INTERVAL_NANOS, () -> check(expectedTasks));
        }
    }

    /** Doubles the workers if a task has waited since the previous check, and no worker is free. */
    private synchronized void check(long expectedTasks) {
        checkIsDue = false;
        checkLater();
        if (takenTasks < expectedTasks && busyWorkers == workers) {
            startWorkers(Math.min(ready.size(), Math.max(1, workers)));
        }
    }

    private void startWorkers(int count) {
        for (int i = 0; i < count; i++) {
            threads.execute(this::work);
            workers++;
        }
    }

    private void work() {
        for (Runnable task = next(false); task != null; task = next(true)) {
            task.run();
            // An interrupt by one callback must not reach the next one.
            Thread.interrupted();
        }
    }

    /** Returns the next task, or null to end the worker. */
    private synchronized @Nullable Runnable next(boolean wasBusy) {
        if (wasBusy) {
            busyWorkers--;
        }
        Runnable task = ready.poll();
        if (task == null) {
            workers--;
        } else {
            busyWorkers++;
            takenTasks++;
        }
        return task;
    }
}
