package io.jangada.server.cluster;

import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.step.TransferOutcome;
import io.jangada.server.net.Limit;
import io.jangada.server.net.MembershipErrors;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to the node and retries it until its deadline, as long as a retry is safe.
 *
 * <p>A request is retried only if it certainly had no effect or is idempotent. If no leader is known, the retry waits
 * for a change of the node's status. If the known leader has rejected the request, it is also retried after a short
 * pause, because this node may learn late about a change on the leader.
 */
final class RetryingRequest<T> {
    private static final long PAUSE_MILLIS = 20;

    private final Supplier<CompletableFuture<T>> action;
    private final LeaderWatch watch;
    private final ScheduledExecutorService timer;
    private final long deadlineNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Runnable retry = this::tryOnce;
    private boolean idempotent;
    private volatile boolean inFlight;
    private volatile @Nullable Throwable refused;

    RetryingRequest(
            Supplier<CompletableFuture<T>> action,
            LeaderWatch watch,
            ScheduledExecutorService timer,
            long deadlineNanos) {
        this.action = action;
        this.watch = watch;
        this.timer = timer;
        this.deadlineNanos = deadlineNanos;
    }

    /** Retries also after an overload or an unknown outcome. Call this before {@link #start}. */
    RetryingRequest<T> idempotent() {
        idempotent = true;
        return this;
    }

    CompletableFuture<T> start(Deadlines deadlines) {
        tryOnce();
        if (!result.isDone()) {
            deadlines.add(this, timer);
        }
        return result;
    }

    /** Ends the request if its deadline has passed. Returns whether it has ended, for whatever reason. */
    boolean endIfLate(long nowNanos) {
        if (!result.isDone() && nowNanos - deadlineNanos >= 0) {
            expire();
        }
        return result.isDone();
    }

    private void tryOnce() {
        if (result.isDone()) {
            return;
        }
        long seen = watch.generation();
        inFlight = true;
        action.get().whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                failed(seen, failure instanceof CompletionException ? failure.getCause() : failure);
            }
        });
    }

    private void failed(long seen, @Nullable Throwable failure) {
        if (failure instanceof NotLeaderException || failure instanceof ReadTimeoutException) {
            // A read that has timed out with a leader waits for this member or a quorum, not for an election.
            inFlight = failure instanceof ReadTimeoutException && watch.leaderKnown();
            if (watch.leaderKnown()) {
                timer.schedule(retry, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            } else if (!result.isDone()) {
                watch.onChangeSince(seen, retry);
            }
        } else if (isPassing(failure)
                || (idempotent
                        && (failure instanceof OverloadedException || failure instanceof OutcomeUnknownException))) {
            inFlight = false;
            refused = translate(failure);
            timer.schedule(retry, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            result.completeExceptionally(translate(failure));
        }
    }

    /**
     * Returns whether a later retry can succeed. A change that was planned on an old membership is planned again (see
     * {@link MembershipRequests}). A leadership transfer waits for a membership change.
     */
    private static boolean isPassing(@Nullable Throwable failure) {
        if (failure instanceof OverloadedException overloaded) {
            return overloaded.limit() == OverloadedException.Limit.WORK;
        }
        if (failure instanceof ServerException known) {
            return known.error() == ServerError.TOO_MANY_REQUESTS
                    && (known.limit() == Limit.APPLY_LAG
                            || known.limit() == Limit.INDEX_MEMORY
                            || known.limit() == Limit.DISK_SPACE);
        }
        if (failure instanceof ChangeRefusedException change) {
            return change.reason() == ChangeRefusal.INDEX_MISMATCH || MembershipErrors.isPassing(change.reason());
        }
        return failure instanceof TransferFailedException transfer && transfer.outcome() == TransferOutcome.CHANGE_OPEN;
    }

    private void expire() {
        watch.forget(retry);
        Throwable last = refused;
        if (inFlight || last == null) {
            last = new ServerException(inFlight ? ServerError.TIMED_OUT : ServerError.NO_LEADER);
        }
        result.completeExceptionally(last);
    }

    /** Converts a failure of the node to the error that the client receives. */
    static Throwable translate(@Nullable Throwable failure) {
        if (failure instanceof OverloadedException overloaded) {
            boolean space = overloaded.limit() == OverloadedException.Limit.SPACE;
            return space ? new ServerException(ServerError.NO_SPACE) : new ServerException(Limit.LOG_QUEUE);
        }
        if (failure instanceof CommandTooLargeException) {
            return new ServerException(ServerError.REQUEST_TOO_LARGE);
        }
        if (failure instanceof OutcomeUnknownException) {
            return new ServerException(ServerError.LEADER_FAILED);
        }
        if (failure instanceof NodeClosedException || failure instanceof NodeFailedException) {
            return new ServerException(ServerError.STOPPED);
        }
        return failure == null ? new IllegalStateException("a request failed without a cause") : failure;
    }
}
