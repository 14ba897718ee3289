package io.jangada.cli.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A number of clients, each of which sends its next request when it has the result of the previous one. The load runs
 * on the threads that complete the requests.
 */
public final class ClosedLoop {
    private static final Duration UNLIMITED = Duration.ofDays(365);

    private final Target target;
    private final Latencies latencies = new Latencies();
    private final CountDownLatch running;
    private volatile long endNanos;

    /** Sends the requests of a load. */
    @FunctionalInterface
    public interface Target {
        /** Sends a request. Clients are numbered from 0, and so are the requests of each client. */
        CompletableFuture<?> send(int client, long number);
    }

    private ClosedLoop(Target target, int clients, Duration duration) {
        this.target = target;
        this.endNanos = latencies.beginNanos() + duration.toNanos();
        this.running = new CountDownLatch(clients);
    }

    /** Starts a load that ends after this time. */
    public static ClosedLoop timed(Target target, int clients, Duration duration) {
        return start(target, clients, Long.MAX_VALUE, duration);
    }

    /** Starts a load of this number of requests, which the clients share equally. */
    public static ClosedLoop counted(Target target, int clients, long requests) {
        return start(target, clients, requests, UNLIMITED);
    }

    private static ClosedLoop start(Target target, int clients, long requests, Duration duration) {
        ClosedLoop loop = new ClosedLoop(target, clients, duration);
        for (int client = 0; client < clients; client++) {
            long share = requests / clients + (client < requests % clients ? 1 : 0);
            loop.new Client(client, share).send(System.nanoTime());
        }
        return loop;
    }

    /** Ends the load early, and waits for the requests in progress. */
    public Latencies.Summary stop() throws InterruptedException {
        endNanos = System.nanoTime();
        return await();
    }

    /**
     * Waits for the end of the load. A failed request ends it.
     *
     * @throws IllegalStateException if a request has failed; the cause is its failure
     */
    public Latencies.Summary await() throws InterruptedException {
        running.await();
        return latencies.summary();
    }

    /** Like {@link #await()}, but also throws if a request is still in progress after this time. */
    public Latencies.Summary await(Duration limit) throws InterruptedException {
        if (!running.await(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            endNanos = System.nanoTime();
            throw new IllegalStateException(
                    running.getCount() + " requests have no result after " + limit.toSeconds() + " s");
        }
        return latencies.summary();
    }

    /** Reads the clock once for each request, because the CPU time of the load counts for a measured library. */
    private final class Client implements BiConsumer<@Nullable Object, @Nullable Throwable> {
        private final int index;
        private final long requests;
        private long sent;
        private long startNanos;

        Client(int index, long requests) {
            this.index = index;
            this.requests = requests;
        }

        void send(long now) {
            if (sent == requests || now - endNanos >= 0) {
                running.countDown();
                return;
            }
            startNanos = now;
            target.send(index, sent++).whenComplete(this);
        }

        @Override
        public void accept(@Nullable Object result, @Nullable Throwable problem) {
            long now = System.nanoTime();
            if (!latencies.ended(now - startNanos, problem)) {
                endNanos = now;
            }
            send(now);
        }
    }
}
