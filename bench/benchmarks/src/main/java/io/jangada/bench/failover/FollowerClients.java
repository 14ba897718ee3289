package io.jangada.bench.failover;

import io.jangada.bench.measure.Members;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Two clients at each follower, which pause between their requests. The eager ones time out early, so they show when
 * the cluster serves again. The patient ones show the outcome of requests in flight.
 */
final class FollowerClients {
    private static final Duration EAGER = Duration.ofMillis(300);
    private static final Duration PATIENT = Duration.ofSeconds(10);
    private static final long PAUSE_NANOS = 10_000_000;

    /** A finished request. */
    record Call(boolean patient, boolean succeeded, long startNanos, long endNanos) {
        double millis() {
            return (endNanos - startNanos) / 1e6;
        }
    }

    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    FollowerClients(Members members, int leader, Members.Request request) {
        for (int distance = 1; distance < Members.COUNT; distance++) {
            int follower = (leader + distance) % Members.COUNT;
            threads.add(new Thread(() -> repeat(true, () -> members.call(follower, request, PATIENT))));
            // A second reader could wait for the round of the first one.
            if (request == Members.Request.READ) {
                break;
            }
            threads.add(new Thread(() -> repeat(false, () -> members.call(follower, request, EAGER))));
        }
        threads.forEach(Thread::start);
    }

    private void repeat(boolean patient, BooleanSupplier request) {
        while (!stopped) {
            long startNanos = System.nanoTime();
            calls.add(new Call(patient, request.getAsBoolean(), startNanos, System.nanoTime()));
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Waits until new requests have succeeded: this number for each client, on average. */
    void awaitSuccesses(int each) throws IOException {
        long sinceNanos = System.nanoTime();
        while (calls.stream()
                        .filter(call -> call.succeeded && call.startNanos > sinceNanos)
                        .count()
                < (long) each * threads.size()) {
            if (System.nanoTime() - sinceNanos > TimeUnit.MINUTES.toNanos(1)) {
                throw new IOException("the followers have not served their clients for a minute");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Starts no further requests. */
    void stop() {
        stopped = true;
    }

    /** Waits for the requests in flight, and returns all requests. Call {@link #stop} first. */
    List<Call> calls() throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
        return List.copyOf(calls);
    }
}
