package io.jangada.server.api;

import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.server.cluster.Writes;
import io.jangada.server.cluster.Writes.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Renews the leases of many clients with few commands. Renewals that arrive together share a command, and so do those
 * that arrive while {@link #MAX_COMMANDS} are in flight. Thread-safe.
 */
final class LeaseRenewals {
    static final int MAX_COMMANDS = 4;

    private static final int MAX_PER_COMMAND = 10_000;

    /**
     * The longest time for which a command delays the next one. Renewals must reach the leader's log also while this
     * member cannot apply them.
     */
    private static final long MAX_WAIT_MILLIS = 50;

    private static final long REPEAT_MILLIS = 500;

    private final Writes writes;
    private final Duration timeout;

    /** The renewals of the next commands, by the ID of their lease. */
    private final Deque<Map<Long, CompletableFuture<Renewal>>> waiting = new ArrayDeque<>();

    /** The commands that are in flight or about to be sent. Each is followed by the next one that waits. */
    private int commands;

    LeaseRenewals(Writes writes, Duration timeout) {
        this.writes = writes;
        this.timeout = timeout;
    }

    /**
     * The outcome for one lease.
     *
     * @param ttlSeconds the time to live, or 0 if there is no such lease
     */
    record Renewal(long revision, long ttlSeconds) {}

    /** Renews a lease. The timer checks the deadline of the command. */
    CompletableFuture<Renewal> renew(long id, ScheduledExecutorService timer) {
        CompletableFuture<Renewal> outcome;
        synchronized (this) {
            boolean needsCommand = waiting.isEmpty() || waiting.getLast().size() == MAX_PER_COMMAND;
            if (needsCommand) {
                waiting.add(new LinkedHashMap<>());
            }
            outcome = waiting.getLast().computeIfAbsent(id, _ -> new CompletableFuture<>());
            if (!needsCommand || commands == MAX_COMMANDS) {
                return outcome;
            }
            commands++;
        }
        // The event loop first passes on the other renewals that it has received, so that they share the command.
        timer.execute(() -> send(timer));
        return outcome;
    }

    private void send(ScheduledExecutorService timer) {
        Map<Long, CompletableFuture<Renewal>> batch = take();
        if (batch == null) {
            return;
        }
        AtomicBoolean followed = new AtomicBoolean();
        Runnable sendNext = () -> {
            if (!followed.getAndSet(true)) {
                send(timer);
            }
        };
        Future<?> late = timer.schedule(sendNext, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        // The first stage also turns an exception of the second into a failure, which the clients then receive.
        CompletableFuture.completedFuture(new LeaseRenewRequest(List.copyOf(batch.keySet())))
                .thenCompose(request -> propose(request, timer))
                // In one task of the event loop, the responses share a write to the socket.
                .whenCompleteAsync(
                        (response, failure) -> {
                            late.cancel(false);
                            complete(batch.values(), response, failure);
                            sendNext.run();
                        },
                        timer);
    }

    /**
     * Proposes a command, and repeats it until it is applied or late. If this member applies entries more slowly than
     * the leader, the leases would otherwise expire while their owners wait for the response.
     */
    private CompletableFuture<KvResponse> propose(LeaseRenewRequest request, ScheduledExecutorService timer) {
        long deadlineNanos = writes.requests().deadlineAfter(timeout);
        CompletableFuture<KvResponse> response = writes.submit(request, Kind.URGENT, deadlineNanos, timer);
        Future<?> repetition = timer.scheduleWithFixedDelay(
                () -> writes.submit(request, Kind.URGENT, deadlineNanos, timer),
                REPEAT_MILLIS,
                REPEAT_MILLIS,
                TimeUnit.MILLISECONDS);
        return response.whenComplete((value, failure) -> repetition.cancel(false));
    }

    private static void complete(
            Collection<CompletableFuture<Renewal>> outcomes,
            @Nullable KvResponse response,
            @Nullable Throwable failure) {
        if (response instanceof KvResponse.LeaseRenew renewed) {
            Iterator<Long> ttlSeconds = renewed.ttlSeconds().iterator();
            outcomes.forEach(outcome -> outcome.complete(new Renewal(renewed.revision(), ttlSeconds.next())));
        } else {
            Throwable cause = failure != null ? failure : new IllegalStateException("unexpected response " + response);
            outcomes.forEach(outcome -> outcome.completeExceptionally(cause));
        }
    }

    /** Returns the renewals of the next command, or null. In that case, the next renewal is sent at once. */
    private synchronized @Nullable Map<Long, CompletableFuture<Renewal>> take() {
        if (waiting.isEmpty()) {
            commands--;
        }
        return waiting.poll();
    }
}
