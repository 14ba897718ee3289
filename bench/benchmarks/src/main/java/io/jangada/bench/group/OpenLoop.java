package io.jangada.bench.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Sends commands at a constant rate, like users who do not wait for each other.
 *
 * <p>The latency of a command begins when it is due, even if it is sent later because too many commands are in progress
 * or this thread was delayed. Otherwise, a pause of the system would slow down only one command in the results. All
 * commands are sent, even if that takes longer than planned.
 */
final class OpenLoop {
    private OpenLoop() {}

    /** Executes the load. A failed command fails the whole load. */
    static Load.Result run(Function<byte[], CompletableFuture<?>> target, Load load) throws InterruptedException {
        byte[] command = Latencies.command(load.bytes());
        Latencies latencies = new Latencies();
        Semaphore free = new Semaphore(load.clients());
        long count = load.perSecond() * load.seconds();
        for (long sent = 0; sent < count && !latencies.failed(); sent++) {
            long due = latencies.beginNanos() + sent * TimeUnit.SECONDS.toNanos(1) / load.perSecond();
            for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            free.acquire();
            target.apply(command).whenComplete((result, problem) -> {
                latencies.ended(System.nanoTime() - due, problem);
                free.release();
            });
        }
        free.acquire(load.clients());
        return latencies.result();
    }
}
