package io.jangada.server.api;

import io.jangada.kv.KvCommands;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.server.cluster.ClusterRequests;
import java.time.Duration;
import java.util.ArrayList;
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
 * Renews the leases of many clients with few commands. Renewals that arrive while a command is in progress share the
 * next one. Thread-safe.
 */
final class LeaseRenewals {
    private static final int MAX_PER_COMMAND = 10_000;

    /**
     * The longest time for which a command delays the next one. Renewals must reach the leader's log also while this
     * member cannot apply them.
     */
    private static final long MAX_WAIT_MILLIS = 50;

    private static final long REPEAT_MILLIS = 500;

    private final ClusterRequests<KvResponse> requests;
    private final Duration timeout;
    private final Map<Long, CompletableFuture<Renewal>> waiting = new LinkedHashMap<>();
    private boolean busy;

    LeaseRenewals(ClusterRequests<KvResponse> requests, Duration timeout) {
        this.requests = requests;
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
            outcome = waiting.computeIfAbsent(id, unused -> new CompletableFuture<>());
            if (busy) {
                return outcome;
            }
            busy = true;
        }
        // The event loop first passes on the other renewals that it has received, so that they share the command.
        timer.execute(() -> send(timer));
        return outcome;
    }

    private void send(ScheduledExecutorService timer) {
        Map<Long, CompletableFuture<Renewal>> batch = take();
        if (batch.isEmpty()) {
            return;
        }
        List<Long> ids = new ArrayList<>(batch.keySet());
        AtomicBoolean followed = new AtomicBoolean();
        Runnable sendNext = () -> {
            if (!followed.getAndSet(true)) {
                send(timer);
            }
        };
        // The first stage turns an exception of the others into a failure, after which the next command can follow.
        CompletableFuture.completedFuture(new LeaseRenewRequest(ids))
                .thenCompose(renew -> {
                    Future<?> ignored = timer.schedule(sendNext, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
                    return propose(KvCommands.encode(renew), timer);
                })
                // In one task of the event loop, the responses share a write to the socket.
                .whenCompleteAsync(
                        (response, failure) -> {
                            for (int i = 0; i < ids.size(); i++) {
                                complete(batch.get(ids.get(i)), i, response, failure);
                            }
                            sendNext.run();
                        },
                        timer);
    }

    /**
     * Proposes a command, and repeats it until it is applied or late. If this member applies entries more slowly than
     * the leader, the leases would otherwise expire while their owners wait for the response.
     */
    private CompletableFuture<KvResponse> propose(byte[] command, ScheduledExecutorService timer) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        CompletableFuture<KvResponse> response = requests.proposeUrgently(command, deadlineNanos, timer);
        Future<?> repetition = timer.scheduleWithFixedDelay(
                () -> requests.proposeUrgently(command, deadlineNanos, timer),
                REPEAT_MILLIS,
                REPEAT_MILLIS,
                TimeUnit.MILLISECONDS);
        return response.whenComplete((value, failure) -> repetition.cancel(false));
    }

    private static void complete(
            @Nullable CompletableFuture<Renewal> outcome,
            int position,
            @Nullable KvResponse response,
            @Nullable Throwable failure) {
        if (outcome == null) {
            return;
        }
        if (response instanceof KvResponse.LeaseRenew renewed) {
            outcome.complete(
                    new Renewal(renewed.revision(), renewed.ttlSeconds().get(position)));
        } else {
            outcome.completeExceptionally(
                    failure != null ? failure : new IllegalStateException("unexpected response " + response));
        }
    }

    /** Returns the renewals of the next command. If there are none, the next renewal is sent at once. */
    private synchronized Map<Long, CompletableFuture<Renewal>> take() {
        Map<Long, CompletableFuture<Renewal>> batch = new LinkedHashMap<>();
        Iterator<Map.Entry<Long, CompletableFuture<Renewal>>> entries =
                waiting.entrySet().iterator();
        while (entries.hasNext() && batch.size() < MAX_PER_COMMAND) {
            Map.Entry<Long, CompletableFuture<Renewal>> entry = entries.next();
            batch.put(entry.getKey(), entry.getValue());
            entries.remove();
        }
        busy = !batch.isEmpty();
        return batch;
    }
}
