package io.jangada.coordination;

import static io.jangada.rig.Outcomes.until;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** Waits for state that has no notification. The timeouts of the tests end the wait. */
final class Eventually {
    private Eventually() {}

    static void claims(Coordination instance, int count) {
        until(() -> instance.claims("").size() == count);
    }

    /** Locks without a block that unlocks, because the tests choose their own moment. */
    static void hold(FencedLock lock) {
        lock.lock();
    }

    /** Runs a task on a new thread. */
    static <T> CompletableFuture<T> onThread(String name, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        result.complete(task.call());
                    } catch (Exception | AssertionError e) {
                        result.completeExceptionally(e);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        return result;
    }
}
