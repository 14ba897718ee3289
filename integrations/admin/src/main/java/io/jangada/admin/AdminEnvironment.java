package io.jangada.admin;

import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The sockets, the time and the waits of clients and servers. A simulation replaces them. */
interface AdminEnvironment {
    AdminEnvironment SYSTEM = new AdminEnvironment() {};

    default Socket newSocket() {
        return new Socket();
    }

    default long nanoTime() {
        return System.nanoTime();
    }

    /** Waits before a repetition. The time is random, so that two callers do not collide again. */
    default void pause() {
        LockSupport.parkNanos(
                TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextInt(100, 300)));
    }

    default <T> T await(CompletableFuture<T> result) {
        return result.join();
    }

    /**
     * Repeats a step while its failures are temporary. Each step reads the state again, so it may follow any earlier
     * one. Returns the first result, or throws the last failure.
     */
    default <T> T repeat(Duration time, Supplier<T> step) {
        long begin = nanoTime();
        while (true) {
            try {
                return step.get();
            } catch (AdminException e) {
                if (!e.safeToRetry()
                        || Duration.ofNanos(nanoTime() - begin).compareTo(time) > 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                pause();
            }
        }
    }
}
