package io.jangada.coordination.client;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reaches the group through the node of this instance. The node belongs to the caller. */
public final class MemberLink implements GroupLink {
    private final HeldQueries node;
    private final ClientTimes times;
    private final SessionClock clock;
    private @Nullable CompletableFuture<Session<GroupAnswer>> session;

    public MemberLink(HeldQueries node, ClientTimes times, SessionClock clock) {
        this.node = node;
        this.times = times;
        this.clock = clock;
        node.afterEachRestore(this::extendWait);
    }

    /** The wait in a backup can end before the next renewal. So this asks at once, until the wait is long enough. */
    private void extendWait() {
        query(new GroupRequest.GetNewGroupWait(), times.requestTimeout()).thenAccept(answer -> {
            if (answer.status() == GroupAnswer.Status.REFUSED) {
                clock.after(ClientTimes.RETRY_NANOS, this::extendWait);
            }
        });
    }

    private synchronized CompletableFuture<Session<GroupAnswer>> session() {
        if (session == null
                || session.isCompletedExceptionally()
                || (session.isDone() && session.join().isOver())) {
            session = Session.open(node.plain(), times.sessionOptions(), clock);
        }
        return session;
    }

    @Override
    public CompletableFuture<GroupAnswer> command(GroupRequest command, Duration timeout) {
        return submit(command.encode(), clock.nanoTime() + timeout.toNanos());
    }

    private CompletableFuture<GroupAnswer> submit(byte[] command, long deadlineNanos) {
        return session()
                .exceptionally(failure -> {
                    // Even if the outcome of opening the session is unknown, the command was not sent.
                    throw GroupCalls.cause(failure) instanceof RaftException known
                                    && known.hadNoEffect()
                                    && !(known instanceof NotLeaderException)
                            ? known
                            : GroupCalls.notSent("Check that a majority of the members runs");
                })
                .thenCompose(open -> open.submit(command, Duration.ofNanos(Math.max(1, restNanos(deadlineNanos)))))
                .exceptionallyCompose(failure -> GroupCalls.cause(failure) instanceof SessionExpiredException expired
                                && expired.safeToRetry()
                                && restNanos(deadlineNanos) > ClientTimes.RETRY_NANOS
                        ? pause().thenCompose(paused -> submit(command, deadlineNanos))
                        : CompletableFuture.failedFuture(failure));
    }

    @Override
    public CompletableFuture<GroupAnswer> query(GroupRequest query, Duration timeout) {
        return read(query, clock.nanoTime() + timeout.toNanos()).thenApply(answer -> {
            if (query instanceof GroupRequest.GetNewGroupWait
                    && answer.status() == GroupAnswer.Status.WAITING
                    && answer.number() == 0) {
                // The retries of a remote client could reach the next new group, so only members send this.
                command(NewGroupWait.END, timeout);
            } else if (query instanceof GroupRequest.GetNewGroupWait && answer.status() == GroupAnswer.Status.REFUSED) {
                command(NewGroupWait.extension(answer.number()), timeout);
            }
            return answer;
        });
    }

    private CompletableFuture<GroupAnswer> read(GroupRequest query, long deadlineNanos) {
        // A listener must not start with a state that is older than its registration.
        boolean first = query instanceof GroupRequest.AwaitChanges changes && changes.afterIndex() < 0;
        ReadLevel level = query instanceof GroupRequest.Held && !first ? ReadLevel.LOCAL : ReadLevel.LINEARIZABLE;
        return node.<GroupAnswer>read(level, () -> node.answer(query))
                .exceptionallyCompose(failure -> restNanos(deadlineNanos) > ClientTimes.RETRY_NANOS
                        ? pause().thenCompose(paused -> read(query, deadlineNanos))
                        : CompletableFuture.failedFuture(failure));
    }

    private long restNanos(long deadlineNanos) {
        return deadlineNanos - clock.nanoTime();
    }

    private CompletableFuture<Void> pause() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        clock.after(ClientTimes.RETRY_NANOS, () -> over.complete(null));
        return over;
    }

    @Override
    public synchronized void close() {
        if (session != null) {
            session.thenAccept(Session::close);
        }
    }
}
