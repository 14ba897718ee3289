package io.jangada.node.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An executor of the user, with a fallback for tasks that it rejects or runs on the calling thread. A rejected task
 * would stop a worker without an error, and a task on the calling thread would block the protocol or the network.
 */
final class GuardedExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedExecutor.class);

    private final Executor executor;
    private final Executor fallback;
    private final AtomicBoolean warned = new AtomicBoolean();

    GuardedExecutor(Executor executor, Executor fallback) {
        this.executor = executor;
        this.fallback = fallback;
    }

    @Override
    public void execute(Runnable task) {
        AtomicReference<@Nullable Thread> caller = new AtomicReference<>(Thread.currentThread());
        try {
            executor.execute(() -> {
                if (Thread.currentThread().equals(caller.get())) {
                    fallBack(task, "runs tasks on the calling thread");
                } else {
                    task.run();
                }
            });
        } catch (Throwable e) {
            fallBack(task, "rejected a task (" + e + ")");
        }
        caller.set(null);
    }

    private void fallBack(Runnable task, String problem) {
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "The executor of a node {}. The node runs such tasks on its own threads. Use an executor with"
                            + " threads and an unbounded queue, and shut it down after the node is closed",
                    problem);
        }
        fallback.execute(task);
    }
}
