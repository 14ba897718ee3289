package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.coordination.client.Claim;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.client.GroupClient;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.coordination.state.StateLimits;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The blocking calls of one {@link Coordination}, and the threads for the callbacks of the user. Thread-safe. */
final class Instance {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    /** The time to wait for an acquisition without a limit. */
    static final long UNLIMITED = Long.MAX_VALUE;

    final GroupClient client;
    final ClientTimes times;

    final Map<FencedLock.Holder, FencedLock.Hold> holds = new ConcurrentHashMap<>();

    final Set<Election> elections = ConcurrentHashMap.newKeySet();

    /** A callback that blocks gets its own thread, so it delays no other. Idle threads end, so it needs no close. */
    final ExecutorService callbacks =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "jangada-coordination-callback");
                thread.setDaemon(true);
                return thread;
            });

    /** Guarded by the lock of {@link #elections}. */
    boolean closing;

    Instance(GroupClient client, ClientTimes times) {
        this.client = client;
        this.times = times;
    }

    static String name(String argument, String value) {
        if (requireNonNull(value, argument).isEmpty() || value.length() > StateLimits.NAME_CHARS) {
            throw new IllegalArgumentException(argument + " has " + value.length() + " characters; it must have 1 to "
                    + StateLimits.NAME_CHARS + (value.isEmpty() ? "" : ". For a long text, use its hash"));
        }
        return value;
    }

    /** Sends a claim for the calling thread. */
    Claim start(String resource, int capacity, int permits, boolean waits) {
        String thread = Thread.currentThread().getName().replace('\n', ' ');
        Claim claim = new Claim(
                resource,
                capacity,
                permits,
                waits,
                thread.substring(0, Math.min(thread.length(), StateLimits.NAME_CHARS)));
        claim.madeBy(Thread.currentThread(), resource.startsWith("semaphore/"));
        client.acquire(claim);
        return claim;
    }

    /**
     * Returns a granted claim, or null after the time. In each other case, the claim is released in the background.
     *
     * @param nanos 0 or less for one attempt, which waits for the answer of the group only
     */
    @Nullable
    Claim acquire(String resource, int capacity, int permits, long nanos) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Claim claim = start(resource, capacity, permits, nanos > 0);
        boolean granted = false;
        try {
            long limit = nanos > 0 ? nanos : times.requestTimeout().toNanos();
            long start = System.nanoTime();
            // A time below the round trip must not miss free permits.
            claim.firstAnswer().get(Math.max(limit, times.requestTimeout().toNanos() / 10), TimeUnit.NANOSECONDS);
            granted = claim.token().get(limit - (System.nanoTime() - start), TimeUnit.NANOSECONDS) != 0;
            return granted ? claim : null;
        } catch (TimeoutException e) {
            return null;
        } catch (ExecutionException e) {
            throw unwrapped(e.getCause());
        } finally {
            if (!granted) {
                client.release(claim);
            }
        }
    }

    /** Returns as {@link #acquire} does, but keeps its position in the queue if the thread is interrupted. */
    @Nullable
    Claim acquireUninterruptibly(String resource, boolean waits) {
        Claim claim = start(resource, 1, 1, waits);
        if (await(claim.token(), waits ? UNLIMITED : times.requestTimeout().toNanos()) && result(claim.token()) != 0) {
            return claim;
        }
        client.release(claim);
        return null;
    }

    /** Waits for the group, so that the next attempt on any instance finds the permits free. */
    void release(Claim claim) {
        await(client.release(claim), times.requestTimeout().toNanos());
    }

    void onLost(Claim claim, Runnable action) {
        requireNonNull(action, "action");
        claim.lost().thenRunAsync(() -> logFailure("An action for a lost lock", action), callbacks);
    }

    static void logFailure(String subject, Runnable action) {
        try {
            action.run();
        } catch (Throwable e) {
            LOG.error("{} has failed", subject, e);
        }
    }

    GroupAnswer command(GroupRequest command) {
        return result(client.command(command)).accepted();
    }

    GroupAnswer query(GroupRequest query) {
        return awaitRead(client.query(query));
    }

    /** Returns the time of the group in milliseconds since 1970. */
    long epochMillis() {
        GroupAnswer answer = awaitRead(client.time());
        if (answer.status() != GroupAnswer.Status.DONE) {
            throw new ReadTimeoutException(
                    "The time of the group is unknown. Check that a majority of the members runs");
        }
        return answer.number();
    }

    private GroupAnswer awaitRead(CompletableFuture<GroupAnswer> answer) {
        if (!await(answer, times.requestTimeout().toNanos())) {
            throw new ReadTimeoutException(
                    "The read has no result after " + times.requestTimeout().toMillis() + " ms. "
                            + Objects.requireNonNullElse(
                                    client.figures().problem(), "Check that a majority of the members runs"));
        }
        return result(answer).accepted();
    }

    /** Returns whether the future has completed in time. Keeps the interrupt status of the thread. */
    static boolean await(CompletableFuture<?> future, long nanos) {
        CountDownLatch done = new CountDownLatch(1);
        future.whenComplete((result, failure) -> done.countDown());
        long start = System.nanoTime();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return done.await(nanos - (System.nanoTime() - start), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    static <T> T result(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw unwrapped(e.getCause());
        }
    }

    /** Returns the failure of another thread with a stack trace that shows the caller. */
    private static RuntimeException unwrapped(@Nullable Throwable failure) {
        if (failure instanceof RaftException known) {
            known.fillInStackTrace();
            return known;
        }
        return new IllegalStateException(failure == null ? null : failure.getMessage(), failure);
    }
}
