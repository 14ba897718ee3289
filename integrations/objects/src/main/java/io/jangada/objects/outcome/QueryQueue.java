package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.ReadTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries on a limited number of threads, within one memory budget. A query is abandoned at its time limit, and
 * frees its slot. A cancelled one keeps its slot and its memory until then, unless it returns. Thread-safe.
 */
public final class QueryQueue {
    /** Objects need about four times the memory of their JSON. */
    public static final long DEFAULT_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private static final int MAX_THREADS = 16;
    private static final int REQUEST_OVERHEAD_BYTES = 512;
    private static final long SWEEP_NANOS = 250_000_000;

    /** The data that a read of the node has seen. A later read has a higher number. */
    public record Reading(long number, TableSet data) {}

    private static final class Task<Q extends @Nullable Object> {
        final CompletableFuture<Q> result = new CompletableFuture<>();
        private final Function<QueryCall, Q> query;
        private long deadlineNanos;

        Task(Function<QueryCall, Q> query) {
            this.query = query;
        }

        Runnable run(QueryCall call) {
            try {
                Q value = query.apply(call);
                return () -> result.complete(value);
            } catch (RuntimeException | Error e) {
                return () -> result.completeExceptionally(e);
            }
        }
    }

    private final Duration timeLimit;
    private final QueryMemory memory;
    private final Supplier<TableSet> current;
    private final Surroundings surroundings;
    private final Executor workers;
    private final AtomicLong readings = new AtomicLong();
    private final SequencedSet<Task<?>> waiting = new LinkedHashSet<>();
    private final Map<Task<?>, QueryCall> running = new LinkedHashMap<>();

    /**
     * The latest reading of a waiting query. It is recent enough for all of them, so they keep no older data in memory.
     */
    private @Nullable Reading latest;

    private int threads;
    private boolean sweeps;
    private boolean measures;

    /**
     * @param limitBytes the limit for the rows of one query, from which the budget of all follows
     * @param current returns the data of the state machine, only to compare its memory
     */
    public QueryQueue(Duration timeLimit, long limitBytes, Supplier<TableSet> current, Surroundings surroundings) {
        this.current = current;
        this.timeLimit = timeLimit;
        this.memory = new QueryMemory(limitBytes);
        this.surroundings = surroundings;
        this.workers = new SparingExecutor(surroundings.threads(), surroundings.clock());
    }

    /** Returns a reading of the current data. Call it inside a read of the node, which gives the readings an order. */
    public Reading readingOf(TableSet data) {
        return new Reading(readings.incrementAndGet(), data);
    }

    /** Runs a query on this data or later data. If the caller cancels or fails the returned future, the query stops. */
    public <Q extends @Nullable Object> CompletableFuture<Q> submit(
            CompletableFuture<Reading> data, int requestBytes, Function<QueryCall, Q> query) {
        long bytes = (long) REQUEST_OVERHEAD_BYTES + requestBytes;
        if (!memory.admit(bytes)) {
            return CompletableFuture.failedFuture(new OverloadedException("The open queries have more than "
                    + memory.limitBytes + " bytes of requests. Send fewer at once, or raise the heap size (-Xmx)"));
        }
        Task<Q> task = new Task<>(query);
        data.whenComplete((reading, failure) -> {
            if (failure == null) {
                add(task, reading);
            } else {
                task.result.completeExceptionally(failure);
            }
            task.result.whenComplete((value, why) -> {
                memory.release(bytes);
                if (why != null) {
                    stop(task);
                }
            });
        });
        return task.result;
    }

    private synchronized void add(Task<?> task, Reading reading) {
        if (task.result.isDone()) {
            return;
        } else if (latest == null || reading.number > latest.number) {
            latest = reading;
        }
        task.deadlineNanos = surroundings.clock().nanoTime() + timeLimit.toNanos();
        waiting.add(task);
        schedule();
    }

    private synchronized void stop(Task<?> task) {
        stopWaiting(task);
        QueryCall call = running.get(task);
        if (call != null) {
            call.abandon();
        }
    }

    private void stopWaiting(Task<?> task) {
        if (waiting.remove(task) && waiting.isEmpty()) {
            latest = null;
        }
    }

    private void schedule() {
        while (threads < MAX_THREADS && threads - running.size() < waiting.size()) {
            threads++;
            workers.execute(this::runNext);
        }
        if (!sweeps && threads > 0) {
            sweeps = true;
            surroundings.clock().after(SWEEP_NANOS, this::sweep);
        }
    }

    private void runNext() {
        Task<?> task;
        QueryCall call;
        synchronized (this) {
            if (waiting.isEmpty()) {
                threads--;
                return;
            }
            task = waiting.getFirst();
            call = new QueryCall(
                    requireNonNull(latest).data, surroundings.clock().nanoTime(), memory);
            stopWaiting(task);
            running.put(task, call);
        }
        Runnable completion = task.run(call);
        call.end();
        synchronized (this) {
            if (running.remove(task) == null) {
                return;
            }
            threads--;
            schedule();
        }
        completion.run();
    }

    private void sweep() {
        long nowNanos = surroundings.clock().nanoTime();
        for (Task<?> late : remove(task -> nowNanos - task.deadlineNanos >= 0)) {
            late.result.completeExceptionally(new ReadTimeoutException("The query has not returned within "
                    + timeLimit.toMillis() + " ms. Read fewer rows, send fewer large queries at once, or raise the"
                    + " deadline in the options of the member"));
        }
        synchronized (this) {
            sweeps = false;
            schedule();
            Map<Task<?>, QueryCall> slow = new LinkedHashMap<>(running);
            slow.values().removeIf(call -> call.isOver() || nowNanos - call.startNanos < SWEEP_NANOS);
            if (slow.size() > 1 && !measures) {
                measures = true;
                surroundings.threads().execute(() -> limitReplacedRows(slow));
            }
        }
    }

    /**
     * Stops the queries that keep too many rows in memory which commands have replaced. The oldest one can keep a whole
     * state, as a snapshot does.
     */
    private void limitReplacedRows(Map<Task<?>, QueryCall> slow) {
        TableSet now = current.get();
        TableSet previous = slow.values().iterator().next().data;
        long leftBytes = memory.limitBytes;
        for (Map.Entry<Task<?>, QueryCall> each : slow.entrySet()) {
            long bytes = each.getValue().data.ownBytes(previous, now);
            if (bytes <= leftBytes) {
                leftBytes -= bytes;
                previous = each.getValue().data;
            } else {
                each.getKey()
                        .result
                        .completeExceptionally(new OverloadedException("Slow queries keep more than "
                                + memory.limitBytes + " bytes of replaced rows in memory. Send fewer at once"));
            }
        }
        synchronized (this) {
            measures = false;
        }
    }

    /** Fails the open queries, after the node has been closed. */
    public void close() {
        for (Task<?> open : remove(task -> true)) {
            open.result.completeExceptionally(new NodeClosedException("The object was closed. Use another member"));
        }
    }

    private synchronized List<Task<?>> remove(Predicate<Task<?>> condition) {
        List<Task<?>> removed = new ArrayList<>();
        for (Task<?> task : List.copyOf(running.keySet())) {
            if (condition.test(task)) {
                QueryCall call = requireNonNull(running.remove(task));
                call.abandon();
                memory.remove(call);
                threads--;
                removed.add(task);
            }
        }
        waiting.stream().takeWhile(condition).forEach(removed::add);
        removed.forEach(this::stopWaiting);
        return removed;
    }
}
