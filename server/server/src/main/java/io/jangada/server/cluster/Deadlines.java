package io.jangada.server.cluster;

import io.jangada.api.spi.Clock;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends requests that take too long. It checks all of them together a few times per second, because most requests end
 * early, and a timer for each would cost more than its request. Thread-safe.
 */
final class Deadlines {
    private static final long PAUSE_MILLIS = 50;

    private final Queue<RetryingRequest<?>> requests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Clock clock;

    Deadlines(Clock clock) {
        this.clock = clock;
    }

    /** Watches a request until it ends. The timer runs the next check if none is planned. */
    void add(RetryingRequest<?> request, ScheduledExecutorService timer) {
        requests.add(request);
        schedule(timer);
    }

    private void schedule(ScheduledExecutorService timer) {
        if (scheduled.compareAndSet(false, true)) {
            timer.schedule(() -> check(timer), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void check(ScheduledExecutorService timer) {
        scheduled.set(false);
        long now = clock.nanoTime();
        boolean _ = requests.removeIf(request -> request.endIfLate(now));
        if (!requests.isEmpty()) {
            schedule(timer);
        }
    }
}
