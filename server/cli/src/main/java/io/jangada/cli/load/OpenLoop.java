package io.jangada.cli.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends requests at a constant rate, like users who do not wait for each other.
 *
 * <p>The latency of a request begins when it is due, even if it is sent later because too many requests are in progress
 * or this thread was delayed. Otherwise, a pause of the system would slow down only one request in the results. All
 * requests are sent, even if that takes longer than planned.
 */
public final class OpenLoop {
    private OpenLoop() {}

    /** Sends the requests of a load. */
    @FunctionalInterface
    public interface Target {
        /** Sends the request with this number, from 0, which is due at this {@link System#nanoTime}. */
        CompletableFuture<?> send(long number, long dueNanos);
    }

    /**
     * Executes a load and waits for its end. A failed request ends it.
     *
     * @param maxInProgress the maximum number of requests without a result
     * @throws IllegalStateException if a request has failed; the cause is its failure
     */
    public static Latencies.Summary run(Target target, long perSecond, int seconds, int maxInProgress)
            throws InterruptedException {
        Latencies latencies = new Latencies();
        Semaphore free = new Semaphore(maxInProgress);
        for (long sent = 0; sent < perSecond * seconds && !latencies.failed(); sent++) {
            long due = latencies.beginNanos() + sent * TimeUnit.SECONDS.toNanos(1) / perSecond;
            for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            free.acquire();
            target.send(sent, due).whenComplete((result, problem) -> {
                latencies.ended(System.nanoTime() - due, problem);
                free.release();
            });
        }
        free.acquire(maxInProgress);
        return latencies.summary();
    }
}
