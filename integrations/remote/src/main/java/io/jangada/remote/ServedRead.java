package io.jangada.remote;

import io.jangada.api.RaftNode;
import io.jangada.api.error.ReadTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A read that a server has passed to its handler. */
record ServedRead(RaftNode<?> node, CompletableFuture<byte[]> result, BooleanSupplier started, long arrivedNanos) {
    /** Stops a read for which no client waits. */
    void cancel() {
        result.cancel(false);
    }

    /** Fails an overdue read that has not started. The client would otherwise wait for a member that hangs. */
    void failIfStalled() {
        if (!started.getAsBoolean() && !result.isDone()) {
            Duration limit = node.settings().requestTimeout();
            if (Duration.ofNanos(System.nanoTime() - arrivedNanos).compareTo(limit) > 0) {
                result.completeExceptionally(new ReadTimeoutException("The query has not started within "
                        + limit.toMillis() + " ms. Look for slow queries or commands on this member"));
            }
        }
    }
}
