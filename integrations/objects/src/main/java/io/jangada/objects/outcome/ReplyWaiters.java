package io.jangada.objects.outcome;

import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/** The callers on this member whose requests are in the log and have a number, but no outcome yet. Thread-safe. */
final class ReplyWaiters implements OutcomeMachine.Observer {
    private static final long SWEEP_NANOS = 250_000_000;
    private static final byte[] LOST = RequestCodec.Reply.UNKNOWN.withText(
            "The result of the command is lost, because this member has lagged too long or the group was restored."
                    + " Read whether the command took effect before you repeat it");

    private record Waiter(CompletableFuture<byte[]> reply, long deadlineNanos) {}

    private final OutcomeMachine machine;
    private final Surroundings surroundings;
    private final Map<Long, Waiter> waiters = new LinkedHashMap<>();
    private boolean sweeps;

    ReplyWaiters(OutcomeMachine machine, Surroundings surroundings) {
        this.machine = machine;
        this.surroundings = surroundings;
        machine.observers.add(this);
    }

    /**
     * Replaces the number of an accepted request by the reply of its outcome. A session that repeats a request gets the
     * same number, and so the same reply.
     */
    CompletableFuture<SessionReply<byte[]>> outcomeOf(
            CompletableFuture<SessionReply<byte[]>> proposal, Duration timeout) {
        return proposal.thenCompose(reply -> {
            if (reply instanceof SessionReply.Done<byte[]> done
                    && OutcomeMachine.kindOf(done.result()) == OutcomeMachine.ACCEPTED) {
                return await(OutcomeMachine.numberIn(done.result()), timeout)
                        .thenApply(result -> new SessionReply.Done<>(result, done.duplicate()));
            }
            return CompletableFuture.completedFuture(reply);
        });
    }

    synchronized CompletableFuture<byte[]> await(long number, Duration timeout) {
        ObjectVersion version = machine.version();
        if (!version.requests.has(number)) {
            return CompletableFuture.completedFuture(storedReply(version, number));
        }
        Waiter earlier = waiters.get(number);
        CompletableFuture<byte[]> reply = earlier == null ? new CompletableFuture<>() : earlier.reply;
        waiters.put(number, new Waiter(reply, surroundings.clock().nanoTime() + timeout.toNanos()));
        sweepLater();
        return reply;
    }

    private static byte[] storedReply(ObjectVersion version, long number) {
        return Objects.requireNonNullElse(version.replyTo(number), LOST);
    }

    @Override
    public synchronized void applied(BatchOutcome outcome) {
        List<Runnable> completions = new ArrayList<>();
        outcome.replies().forEach((number, reply) -> {
            Waiter waiter = waiters.remove(number);
            if (waiter != null) {
                completions.add(() -> waiter.reply.complete(reply));
            }
        });
        if (!completions.isEmpty()) {
            surroundings.threads().execute(() -> completions.forEach(Runnable::run));
        }
    }

    /** A member that installs a snapshot misses outcomes. */
    @Override
    public void restored() {
        ObjectVersion version = machine.version();
        Map<Long, Waiter> answered = remove((number, waiter) -> !version.requests.has(number));
        surroundings
                .threads()
                .execute(() ->
                        answered.forEach((number, waiter) -> waiter.reply.complete(storedReply(version, number))));
    }

    private void sweepLater() {
        if (!sweeps && !waiters.isEmpty()) {
            sweeps = true;
            surroundings.clock().after(SWEEP_NANOS, this::sweep);
        }
    }

    private void sweep() {
        long nowNanos = surroundings.clock().nanoTime();
        fail(remove((number, waiter) -> nowNanos - waiter.deadlineNanos >= 0));
        synchronized (this) {
            sweeps = false;
            sweepLater();
        }
    }

    /** Fails the open calls, after the node has been closed. */
    void close() {
        fail(remove((number, waiter) -> true));
    }

    private static void fail(Map<Long, Waiter> ended) {
        ended.forEach((number, waiter) -> waiter.reply.completeExceptionally(new OutcomeUnknownException(
                "The command is in the log, and can still take effect. Repeat it only if it detects a repetition")));
    }

    private synchronized Map<Long, Waiter> remove(BiPredicate<Long, Waiter> condition) {
        Map<Long, Waiter> removed = new LinkedHashMap<>(waiters);
        removed.entrySet().removeIf(each -> !condition.test(each.getKey(), each.getValue()));
        waiters.keySet().removeAll(removed.keySet());
        return removed;
    }
}
