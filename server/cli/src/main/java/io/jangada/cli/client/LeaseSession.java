package io.jangada.cli.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A lease that is renewed until the session is closed. Thread-safe. */
final class LeaseSession implements AutoCloseable {
    private final ClusterClient client;
    private final long lease;
    private final long ttlNanos;
    private final CountDownLatch ended = new CountDownLatch(1);
    /** Uses the client after the constructor, because that is not thread-safe. */
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "jangada-lease");
        thread.setDaemon(true);
        return thread;
    });

    /** The time at which the last successful grant or renewal was sent. The cluster counts from a later one. */
    private volatile long renewedNanos;

    /** True if the last {@link #timeLeft} has reported the lease as lost. */
    private volatile boolean lost;

    /** Grants a lease. The session uses the client from now on. */
    LeaseSession(ClusterClient client, long ttlSeconds) {
        this.client = client;
        client.connect();
        long start = System.nanoTime();
        var granted = client.grant(ttlSeconds);
        this.lease = granted.getID();
        this.ttlNanos = TimeUnit.SECONDS.toNanos(granted.getTTL());
        this.renewedNanos = start;
        // A silent server takes a third of the time, and the next one must answer before two thirds have passed.
        renewals.scheduleWithFixedDelay(this::renew, ttlNanos / 6, ttlNanos / 6, TimeUnit.NANOSECONDS);
    }

    long lease() {
        return lease;
    }

    private void renew() {
        try {
            long start = System.nanoTime();
            if (client.keepAlive(lease, Duration.ofNanos(ttlNanos)).getTTL() > 0) {
                renewedNanos = start;
            } else {
                ended.countDown();
            }
        } catch (ClientException e) {
            // The next renewal may succeed. If none does, the time runs out.
        }
    }

    /** Renews the lease at once if a renewal is overdue, as after an outage during the wait for a lock. */
    void refresh() {
        CompletableFuture<Void> renewal;
        synchronized (this) {
            if (renewals.isShutdown() || System.nanoTime() - renewedNanos < ttlNanos / 3) {
                return;
            }
            renewal = CompletableFuture.runAsync(this::renew, renewals);
        }
        renewal.join();
    }

    /** Returns the times until two thirds and nine tenths of the lease have passed. */
    TimeLeft timeLeft() {
        long passedNanos = System.nanoTime() - renewedNanos;
        TimeLeft left = ended.getCount() == 0
                ? TimeLeft.NONE
                : new TimeLeft(ttlNanos / 3 * 2 - passedNanos, ttlNanos / 10 * 9 - passedNanos);
        lost = left.isLost();
        return left;
    }

    /** Waits until the lease is {@linkplain TimeLeft#isLost lost}. */
    void awaitLoss() throws InterruptedException {
        for (TimeLeft left = timeLeft(); !left.isLost(); left = timeLeft()) {
            boolean _ = ended.await(left.stopNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Revokes the lease, which deletes its keys. If no server can be reached, the lease ends by its time to live. So
     * does a lost lease, because the exit of this process must not wait for a server.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (!renewals.isShutdown()) {
                if (!lost) {
                    renewals.execute(this::revoke);
                }
                renewals.shutdown();
            }
        }
        try {
            // The time limits of the calls end this wait earlier.
            boolean _ = renewals.awaitTermination(lost ? 0 : 1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void revoke() {
        try {
            var _ = client.revoke(lease);
        } catch (ClientException e) {
            // The lease has ended already, or ends soon.
        }
    }
}
