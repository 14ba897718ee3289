package io.jangada.cli.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A lease that is renewed until the session is closed. Thread-safe. */
final class LeaseSession implements AutoCloseable {
    private final ClusterClient client;
    private final long lease;
    private final long ttlNanos;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Uses the client after the constructor, because that is not thread-safe. */
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "jangada-lease");
        thread.setDaemon(true);
        return thread;
    });

    private volatile long endNanos;

    /** Grants a lease. The session uses the client from now on. */
    LeaseSession(ClusterClient client, long ttlSeconds) {
        this.client = client;
        client.connect();
        long start = System.nanoTime();
        var granted = client.grant(ttlSeconds);
        this.lease = granted.getID();
        this.ttlNanos = TimeUnit.SECONDS.toNanos(granted.getTTL());
        this.endNanos = start + ttlNanos;
        renewals.scheduleWithFixedDelay(this::renew, ttlNanos / 3, ttlNanos / 3, TimeUnit.NANOSECONDS);
    }

    long lease() {
        return lease;
    }

    private void renew() {
        try {
            long start = System.nanoTime();
            if (client.keepAlive(lease, Duration.ofNanos(ttlNanos)).getTTL() > 0) {
                endNanos = start + ttlNanos;
            } else {
                ended.complete(null);
            }
        } catch (ClientException e) {
            // The next renewal may succeed. If none does, the lease ends at endNanos.
        }
    }

    /** Waits until the future completes. Returns false if the lease has ended or may have ended before. */
    boolean outlives(CompletableFuture<?> work) throws InterruptedException {
        CompletableFuture<?> either = CompletableFuture.anyOf(work, ended);
        while (true) {
            long left = endNanos - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            try {
                either.get(left, TimeUnit.NANOSECONDS);
                return !ended.isDone();
            } catch (TimeoutException e) {
                // The lease may have been renewed meanwhile.
            } catch (ExecutionException e) {
                throw new IllegalStateException("the work failed", e.getCause());
            }
        }
    }

    /** Revokes the lease, which deletes its keys. If no server can be reached, the lease ends by its time to live. */
    @Override
    public void close() {
        synchronized (this) {
            if (!renewals.isShutdown()) {
                renewals.execute(this::revoke);
                renewals.shutdown();
            }
        }
        try {
            // The time limits of the calls end this wait earlier.
            boolean unused = renewals.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void revoke() {
        try {
            var unused = client.revoke(lease);
        } catch (ClientException e) {
            // The lease has ended already, or ends soon.
        }
    }
}
