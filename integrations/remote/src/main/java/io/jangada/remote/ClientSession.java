package io.jangada.remote;

import io.jangada.api.error.RaftException;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.Payload;
import io.jangada.session.Proposer;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.internal.ReopeningSession;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The sessions of a client, with their way to the group and their clock. Runs on the thread of the client. */
final class ClientSession implements SessionClock {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final FrameBody.Failure NO_REPLY = new FrameBody.Failure(
            FailureKind.UNAVAILABLE, "Check that a majority of the members runs, or raise the timeout");

    private final ClientContext client;
    private final Router router;
    private final Sessions sessions;

    private SessionProposer proposer = new SessionProposer();
    private FrameBody.Failure lastFailure = NO_REPLY;
    private boolean closed;

    ClientSession(ClientContext client, Router router) {
        this.client = client;
        this.router = router;
        this.sessions = new Sessions(client.options());
    }

    void submit(Call call) {
        call.submitted = true;
        sessions.submit(call.bytes, call.timeout, call.startNanos).whenComplete((reply, failure) -> {
            if (failure == null) {
                call.executed(reply);
            } else {
                call.fail(failure);
            }
        });
    }

    /** {@link RemoteClient} limits the commands that wait. */
    private final class Sessions extends ReopeningSession<FrameBody> {
        Sessions(SessionOptions options) {
            super(options, ClientSession.this, Long.MAX_VALUE);
        }

        @Override
        protected CompletableFuture<Session<FrameBody>> open() {
            proposer = new SessionProposer();
            return Session.open(proposer, options, clock);
        }

        @Override
        protected @Nullable Throwable failedToOpen(Throwable why) {
            return null;
        }

        /** A timer can last a day, and would keep a closed client in memory. */
        @Override
        protected void startTimer(CompletableFuture<FrameBody> result, long delayNanos, Runnable timeOut) {
            Future<?> timer = client.after(delayNanos, timeOut);
            result.whenComplete((reply, failure) -> timer.cancel(false));
        }

        @Override
        protected RaftException timedOut(Duration timeout) {
            // Even if the outcome of opening the session is unknown, this command had no effect.
            FailureKind kind = lastFailure.kind() == FailureKind.UNKNOWN ? FailureKind.UNAVAILABLE : lastFailure.kind();
            return kind.toException("The command could not be sent in a session within " + timeout.toMillis()
                    + " ms, and had no effect. " + lastFailure.reason());
        }

        @Override
        protected RuntimeException closedFailure() {
            return RemoteClient.closedException();
        }
    }

    /** Sends the commands of one session. On hosts, each has the identity of the group that has opened the session. */
    private final class SessionProposer implements Proposer<FrameBody> {
        private OptionalLong identity = OptionalLong.empty();

        @Override
        public CompletableFuture<SessionReply<FrameBody>> propose(byte[] command) {
            return propose(command, client.options().attemptTimeout());
        }

        @Override
        public CompletableFuture<SessionReply<FrameBody>> propose(byte[] command, Duration timeout) {
            return closed ? CompletableFuture.failedFuture(RemoteClient.closedException()) : send(command, timeout);
        }

        CompletableFuture<SessionReply<FrameBody>> send(byte[] command, Duration timeout) {
            // The node times out first, so that it can report that the command had no effect.
            int nodeMillis = (int) Math.max(1, timeout.toMillis() * 9 / 10);
            FrameBody.Command plain = new FrameBody.Command(nodeMillis, new Payload(command));
            FrameBody request = client.forHosts() ? new FrameBody.GroupCommand(identity.orElse(0), plain) : plain;
            CompletableFuture<SessionReply<FrameBody>> answer = new CompletableFuture<>();
            router.request(request, timeout.toNanos(), reply -> {
                if (reply instanceof FrameBody.Failure failure
                        && !failure.kind().wasExecuted()) {
                    lastFailure = failure;
                    answer.completeExceptionally(failure.kind().toException(failure.reason()));
                } else {
                    lastFailure = NO_REPLY;
                    answer.complete(accept(reply));
                }
            });
            return answer;
        }

        private SessionReply<FrameBody> accept(FrameBody reply) {
            if (reply instanceof FrameBody.GroupSession bound) {
                // The first reply opens the session.
                identity = OptionalLong.of(identity.orElse(bound.identity()));
                return bound.status().reply();
            }
            return reply instanceof FrameBody.SessionStatus status
                    ? status.reply()
                    : new SessionReply.Done<>(reply, false);
        }
    }

    @Override
    public long epochMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** Drops the timers of a closed session, because the thread continues for the other groups of a host. */
    @Override
    public void after(long delayNanos, Runnable task) {
        client.after(delayNanos, () -> {
            if (!closed) {
                task.run();
            }
        });
    }

    /**
     * Fails the commands that wait for a session, stops all retries, and tries once to delete the session from the
     * group. If that fails, the session expires.
     */
    CompletableFuture<?> close() {
        closed = true;
        Session<FrameBody> session = sessions.current();
        sessions.close();
        return session == null
                ? CompletableFuture.completedFuture(null)
                : proposer.send(SessionCommand.close(session.id(), System.currentTimeMillis()), CLOSE_TIMEOUT);
    }
}
