package io.jangada.objects.outcome;

import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.ReadTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs queries on a limited number of threads. A query is abandoned at its time limit, and frees its slot. */
final class QueryQueue {
    private static final int MAX_THREADS = 16;
    private static final int MAX_WAITING = 100_000;
    private static final long SWEEP_NANOS = 250_000_000;

    private record Task<Q extends @Nullable Object>(
            TableSet data, Function<UserCall, Q> query, CompletableFuture<Q> result, long deadlineNanos) {
        Runnable run(UserCall call) {
            try {
                Q value = query.apply(call);
                return () -> result.complete(value);
            } catch (RuntimeException | Error e) {
                return () -> result.completeExceptionally(e);
            }
        }
    }

    private final Duration timeLimit;
    private final Surroundings surroundings;
    private final Queue<Task<?>> waiting = new ArrayDeque<>();
    private final Map<UserCall, Task<?>> running = new LinkedHashMap<>();
    private int threads;
    private boolean sweeps;

    QueryQueue(Duration timeLimit, Surroundings surroundings) {
        this.timeLimit = timeLimit;
        this.surroundings = surroundings;
    }

    synchronized <Q extends @Nullable Object> CompletableFuture<Q> submit(TableSet data, Function<UserCall, Q> query) {
        if (waiting.size() >= MAX_WAITING) {
            return CompletableFuture.failedFuture(
                    new OverloadedException(MAX_WAITING + " queries wait for a thread. Send fewer at once"));
        }
        Task<Q> task = new Task<>(
                data, query, new CompletableFuture<>(), surroundings.clock().nanoTime() + timeLimit.toNanos());
        waiting.add(task);
        schedule();
        return task.result;
    }

    private void schedule() {
        while (threads < MAX_THREADS && threads - running.size() < waiting.size()) {
            threads++;
            surroundings.threads().execute(this::work);
        }
        if (!sweeps && threads > 0) {
            sweeps = true;
            surroundings.clock().after(SWEEP_NANOS, this::sweep);
        }
    }

    private void work() {
        while (true) {
            Task<?> task;
            UserCall call;
            synchronized (this) {
                task = waiting.poll();
                if (task == null) {
                    threads--;
                    return;
                }
                call = new UserCall(task.data, 0);
                running.put(call, task);
            }
            Runnable completion = task.run(call);
            call.end();
            synchronized (this) {
                if (running.remove(call) == null) {
                    return;
                }
            }
            completion.run();
        }
    }

    private void sweep() {
        long nowNanos = surroundings.clock().nanoTime();
        for (Task<?> late : remove(task -> nowNanos - task.deadlineNanos >= 0)) {
            late.result.completeExceptionally(new ReadTimeoutException("The query has not returned within "
                    + timeLimit.toMillis() + " ms. Read fewer rows, or raise the deadline in the options"));
        }
        synchronized (this) {
            sweeps = false;
            schedule();
        }
    }

    void close() {
        for (Task<?> open : remove(task -> true)) {
            open.result.completeExceptionally(new NodeClosedException("The object was closed. Use another member"));
        }
    }

    private synchronized List<Task<?>> remove(Predicate<Task<?>> condition) {
        List<Task<?>> removed = new ArrayList<>();
        for (Map.Entry<UserCall, Task<?>> each : List.copyOf(running.entrySet())) {
            if (condition.test(each.getValue())) {
                removed.add(each.getValue());
                each.getKey().abandon();
                running.remove(each.getKey());
                threads--;
            }
        }
        while (!waiting.isEmpty() && condition.test(waiting.peek())) {
            removed.add(waiting.remove());
        }
        return removed;
    }
}
