package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.coordination.client.Claim;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A fair semaphore of all instances: a request for many permits is not passed by later ones for few. Permits return
 * when their instance loses its lease.
 *
 * <pre>{@code
 * try (SharedSemaphore.Permit permit = semaphore.acquire(1)) {
 *     export();
 * }
 * }</pre>
 *
 * <p>Thread-safe. An acquisition throws an {@link IllegalStateException} if the semaphore is in use with another number
 * of permits, the group has too many claims, or the {@link Coordination} is closed.
 */
public final class SharedSemaphore {
    private final Instance instance;
    private final String resource;
    private final int capacity;

    SharedSemaphore(Instance instance, String name, int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("permits is " + capacity + "; it must be at least 1");
        }
        this.instance = instance;
        this.resource = "semaphore/" + name;
        this.capacity = capacity;
    }

    /** Waits until this number of permits is free, and takes them. */
    public Permit acquire(int permits) throws InterruptedException {
        return tryAcquire(permits, Duration.ofNanos(Instance.UNLIMITED)).orElseThrow();
    }

    /**
     * Takes permits within a time, as {@link FencedLock#tryLock(long, TimeUnit)} does. Returns empty if that fails.
     *
     * @param timeout 0 for one attempt, which waits for the answer of the group at most for the request timeout
     */
    public Optional<Permit> tryAcquire(int permits, Duration timeout) throws InterruptedException {
        if (permits < 1 || permits > capacity) {
            throw new IllegalArgumentException(
                    "permits is " + permits + "; for " + resource + ", it must be 1 to " + capacity);
        }
        long nanos = TimeUnit.NANOSECONDS.convert(requireNonNull(timeout, "timeout"));
        return Optional.ofNullable(instance.acquire(resource, capacity, permits, nanos))
                .map(claim -> new Permit(instance, claim));
    }

    /** The permits of one acquisition. They belong to no thread. Thread-safe. */
    public static final class Permit implements AutoCloseable {
        private final Instance instance;
        private final Claim claim;

        private Permit(Instance instance, Claim claim) {
            this.instance = instance;
            this.claim = claim;
        }

        /** Returns whether the permits are neither returned nor lost. Sends no request. */
        public boolean isHeld() {
            return claim.isValid();
        }

        /** Runs an action on another thread if the permits get lost, or are lost. */
        public void onLost(Runnable action) {
            instance.onLost(claim, action);
        }

        /** Returns the permits. Has no effect if they are returned or lost. */
        @Override
        public void close() {
            instance.release(claim);
        }
    }
}
