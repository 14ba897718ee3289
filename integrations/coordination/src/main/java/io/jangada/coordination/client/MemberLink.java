package io.jangada.coordination.client;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.internal.ReopeningSession;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reaches the group through the node of this instance. The node belongs to the caller. */
public final class MemberLink implements GroupLink {
    private final HeldQueries node;
    private final ClientTimes times;
    private final SessionClock clock;
    private final Sessions sessions;

    public MemberLink(HeldQueries node, ClientTimes times, SessionClock clock) {
        this.node = node;
        this.times = times;
        this.clock = clock;
        this.sessions = new Sessions(times, clock);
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

    /** {@link GroupCalls} limits the commands that wait. */
    private final class Sessions extends ReopeningSession<GroupAnswer> {
        Sessions(ClientTimes times, SessionClock clock) {
            super(times.sessionOptions(), clock, Long.MAX_VALUE);
        }

        @Override
        protected CompletableFuture<Session<GroupAnswer>> open() {
            return Session.open(node.plain(), options, clock);
        }

        /** Even if the outcome of opening the session is unknown, the commands were not sent. */
        @Override
        protected Throwable failedToOpen(Throwable why) {
            return why instanceof RaftException known && known.hadNoEffect() && !(known instanceof NotLeaderException)
                    ? known
                    : timedOut(options.deadline());
        }

        /** A command waits for the end of the opening, so that a lease can report why that has failed. */
        @Override
        protected void startTimer(CompletableFuture<GroupAnswer> result, long delayNanos, Runnable timeOut) {}

        @Override
        protected RaftException timedOut(Duration timeout) {
            return GroupCalls.notSent("Check that a majority of the members runs");
        }

        @Override
        protected RuntimeException closedFailure() {
            return GroupCalls.closedException();
        }
    }

    @Override
    public CompletableFuture<GroupAnswer> command(GroupRequest command, Duration timeout) {
        return sessions.submit(command.encode(), timeout, clock.nanoTime());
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
    public void close() {
        sessions.close();
    }
}
