package io.jangada.objects;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks with the context class loader of the thread that has created this executor. The threads of a pool have the
 * system class loader or an inherited one, which cannot find the resources of an application in a container.
 */
final class ApplicationExecutor implements Executor {
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final Executor threads;

    ApplicationExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(() -> {
            Thread thread = Thread.currentThread();
            ClassLoader previous = thread.getContextClassLoader();
            thread.setContextClassLoader(loader);
            try {
                task.run();
            } finally {
                thread.setContextClassLoader(previous);
            }
        });
    }
}
