package io.jangada.verify.history;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The real time and one thread for all clients. The first exception of an action is thrown by {@link #ask}. */
final class RealTime implements ClientTime, AutoCloseable {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(action -> {
        Thread created = new Thread(action, "clients");
        created.setDaemon(true);
        return created;
    });
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public void after(long delayNanos, Runnable action) {
        try {
            thread.schedule(() -> run(action), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // A response arrives after the end of the test.
            failure.compareAndSet(null, e);
        }
    }

    private void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
        }
    }

    /** Returns the result of a question that runs on the thread of the clients. */
    <T> T ask(Callable<T> question) {
        try {
            T result = thread.submit(question).get();
            Throwable failed = failure.get();
            if (failed != null) {
                throw new IllegalStateException("a client has failed", failed);
            }
            return result;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the clients", e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
