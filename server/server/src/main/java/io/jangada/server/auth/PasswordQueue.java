package io.jangada.server.auth;

import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bounded, fair queue for the computation of password hashes. Thread-safe.
 *
 * <ul>
 *   <li>Addresses take turns, and so do the connections of an address.
 *   <li>Every second turn of an address goes to its connection with the fewest jobs, and if possible to one whose last
 *       login has not failed.
 *   <li>If the queue is full, it rejects the newest job of the connection with the most jobs at the address with the
 *       most jobs.
 * </ul>
 */
final class PasswordQueue {
    private static final Comparator<Map.Entry<LoginConnection, Deque<Job<?>>>> MODESTY = Comparator.comparingLong(
            entry -> entry.getValue().size() + (entry.getKey().hasFailed() ? (long) Integer.MAX_VALUE : 0));

    private final Executor executor;
    private final int maxThreads;
    private final int maxWaiting;
    /** The addresses with jobs, in the order of their turns. */
    private final Map<String, Address> addresses = new LinkedHashMap<>();

    private int waiting;
    private int threads;

    private static final class Address {
        /** The connections with jobs, in the order of their turns. */
        final Map<LoginConnection, Deque<Job<?>>> connections = new LinkedHashMap<>();

        int waiting;
        boolean prefersModest;

        LoginConnection next() {
            prefersModest = !prefersModest;
            return prefersModest
                    ? Collections.min(connections.entrySet(), MODESTY).getKey()
                    : connections.keySet().iterator().next();
        }
    }

    private record Job<T>(LoginConnection connection, Supplier<T> work, CompletableFuture<T> result) {
        void run() {
            try {
                result.complete(work.get());
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        }
    }

    PasswordQueue(Executor executor, int maxThreads, int maxWaiting) {
        this.executor = executor;
        this.maxThreads = maxThreads;
        this.maxWaiting = maxWaiting;
    }

    /** Adds a job. Cancel the future to remove it. */
    <T> CompletableFuture<T> submit(LoginConnection connection, Supplier<T> work) {
        Job<T> job = new Job<>(connection, work, new CompletableFuture<>());
        Job<?> rejected;
        boolean needsThread;
        synchronized (this) {
            add(job);
            rejected = waiting > maxWaiting ? removeFromLongest() : null;
            needsThread = threads < maxThreads;
            threads += needsThread ? 1 : 0;
        }
        job.result().whenComplete((value, failure) -> remove(job));
        if (rejected != null) {
            rejected.result().completeExceptionally(new ServerException(Limit.LOGINS));
        }
        if (needsThread) {
            executor.execute(this::runAll);
        }
        return job.result();
    }

    private void add(Job<?> job) {
        Address address = addresses.computeIfAbsent(job.connection().address(), _ -> new Address());
        address.connections
                .computeIfAbsent(job.connection(), _ -> new ArrayDeque<>())
                .add(job);
        address.waiting++;
        waiting++;
    }

    private synchronized void remove(Job<?> job) {
        Address address = addresses.get(job.connection().address());
        Deque<Job<?>> jobs = address == null ? null : address.connections.get(job.connection());
        if (address == null || jobs == null || !jobs.remove(job)) {
            return;
        }
        waiting--;
        if (jobs.isEmpty()) {
            address.connections.remove(job.connection());
        }
        if (--address.waiting == 0) {
            addresses.remove(job.connection().address());
        }
    }

    private Job<?> removeFromLongest() {
        Address longest = Collections.max(addresses.values(), Comparator.comparingInt(address -> address.waiting));
        Job<?> job = Collections.max(longest.connections.values(), Comparator.comparingInt(Collection::size))
                .getLast();
        remove(job);
        return job;
    }

    private void runAll() {
        for (Job<?> job = take(); job != null; job = take()) {
            job.run();
        }
    }

    /** Returns the next job. If there is none, the calling thread must end. */
    private synchronized @Nullable Job<?> take() {
        if (addresses.isEmpty()) {
            threads--;
            return null;
        }
        Address address = moveToEnd(addresses, addresses.keySet().iterator().next());
        Job<?> job = moveToEnd(address.connections, address.next()).getFirst();
        remove(job);
        return job;
    }

    private static <K, V> V moveToEnd(Map<K, V> map, K key) {
        V value = Objects.requireNonNull(map.remove(key));
        map.put(key, value);
        return value;
    }
}
