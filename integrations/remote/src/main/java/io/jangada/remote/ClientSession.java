package io.jangada.remote;

import io.jangada.api.error.SessionExpiredException;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.Payload;
import io.jangada.session.Proposer;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Submits the commands of a client to a {@link Session}, which repeats them. It opens a session for the first command,
 * and another one after an expiry. Runs on the thread of the client.
 */
final class ClientSession implements SessionClock {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final FrameBody.Failure NO_REPLY = new FrameBody.Failure(
            FailureKind.UNAVAILABLE, "Check that a majority of the members runs, or raise the timeout");

    private final ClientContext client;
    private final Router router;

    /** The commands that wait for a session, each with the timer of its deadline. */
    private final Map<Call, Future<?>> waiting = new LinkedHashMap<>();

    private @Nullable Session<FrameBody> session;
    private SessionProposer proposer = new SessionProposer();
    private FrameBody.Failure lastFailure = NO_REPLY;
    private boolean opening;
    private boolean closed;

    ClientSession(ClientContext client, Router router) {
        this.client = client;
        this.router = router;
    }

    void submit(Call call) {
        if (closed) {
            return;
        }
        long nanos = call.remainingNanos();
        if (nanos <= 0) {
            failUnsent(call);
        } else if (session == null || session.isOver()) {
            waiting.put(call, client.after(nanos, () -> failUnsent(call)));
            open();
        } else {
            call.submitted = true;
            session.submit(call.bytes, Duration.ofNanos(nanos)).whenComplete((reply, failure) -> {
                if (failure == null) {
                    call.executed(reply);
                } else if (failure instanceof SessionExpiredException expired && expired.safeToRetry()) {
                    call.submitted = false;
                    submit(call);
                } else {
                    call.fail(failure);
                }
            });
        }
    }

    private void failUnsent(Call call) {
        waiting.remove(call);
        // Even if the outcome of opening the session is unknown, this command had no effect.
        FailureKind kind = lastFailure.kind() == FailureKind.UNKNOWN ? FailureKind.UNAVAILABLE : lastFailure.kind();
        call.fail(kind.toException("The command could not be sent in a session within " + call.timeout.toMillis()
                + " ms, and had no effect. " + lastFailure.reason()));
    }

    private void open() {
        if (opening || closed || waiting.isEmpty()) {
            return;
        }
        opening = true;
        proposer = new SessionProposer();
        Session.open(proposer, client.options(), this).whenComplete((opened, failure) -> opened(opened));
    }

    private void opened(@Nullable Session<FrameBody> opened) {
        opening = false;
        if (opened == null) {
            client.after(client.options().maxBackoff().toNanos(), this::open);
            return;
        }
        session = opened;
        List<Call> calls = List.copyOf(waiting.keySet());
        waiting.values().forEach(timer -> timer.cancel(false));
        waiting.clear();
        calls.forEach(this::submit);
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

    /** Stops all retries, and tries once to delete the session from the group. If that fails, the session expires. */
    CompletableFuture<?> close() {
        closed = true;
        return session == null || session.isOver()
                ? CompletableFuture.completedFuture(null)
                : proposer.send(SessionCommand.close(session.id(), System.currentTimeMillis()), CLOSE_TIMEOUT);
    }
}
