package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.internal.SessionFormat;
import io.jangada.core.RaftStatus;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.Payload;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Executes the requests of clients on a node. Each gets one reply on any thread, also if it fails. Thread-safe. */
record NodeRequests<R>(
        RaftNode<SessionReply<R>> node, ResultCodec<R> codec, RemoteHandler<R> handler, int maxResultBytes) {
    /** Limits the time for which the command of a lost client uses memory. */
    private static final int LONGEST_ATTEMPT_MILLIS = 60_000;

    private static final String NULL_ARRAY = "it returned null instead of an array";

    void propose(FrameBody.Command request, Consumer<FrameBody> client) throws ProtocolException {
        submit(request, headerOf(request), client);
    }

    /**
     * Proposes a command only if its session belongs to the group of this node. A group that is founded again with the
     * same id repeats the ids of sessions, so the command could get the stored result of another client.
     */
    void propose(FrameBody.GroupCommand request, Consumer<FrameBody> client) throws ProtocolException {
        SessionFormat.Header header = headerOf(request.command());
        RaftStatus status = node.status().raft();
        long identity = status.currentMembership().identity();
        if (header.kind() == SessionFormat.Kind.OPEN || identity == request.identity()) {
            submit(request.command(), header, reply -> client.accept(withIdentity(reply)));
        } else if (identity == 0 && !status.leads()) {
            client.accept(new FrameBody.Failure(
                    FailureKind.UNAVAILABLE, "The node has not received the identity of its group yet. Try again"));
        } else {
            client.accept(withIdentity(new FrameBody.SessionStatus(new SessionReply.Expired<>(header.sessionId()))));
        }
    }

    private FrameBody withIdentity(FrameBody reply) {
        return reply instanceof FrameBody.SessionStatus session
                ? new FrameBody.GroupSession(
                        node.status().raft().currentMembership().identity(), session)
                : reply;
    }

    private static SessionFormat.Header headerOf(FrameBody.Command request) throws ProtocolException {
        try {
            SessionFormat.Header header =
                    SessionFormat.read(ByteBuffer.wrap(request.payload().bytes()));
            if (header.kind() == SessionFormat.Kind.SET_LIMITS) {
                throw new ProtocolException("it tried to change the limits of sessions, which only members may do");
            }
            return header;
        } catch (IllegalArgumentException e) {
            throw new ProtocolException("it sent an invalid command: " + e.getMessage());
        }
    }

    private void submit(FrameBody.Command request, SessionFormat.Header header, Consumer<FrameBody> client) {
        long session = header.kind() == SessionFormat.Kind.EXECUTE ? header.sessionId() : 0;
        byte[] command = request.payload().bytes();
        Duration timeout = Duration.ofMillis(Math.min(request.timeoutMillis(), LONGEST_ATTEMPT_MILLIS));
        SessionFormat.proposing(command, () -> handler.propose(command, timeout))
                .whenComplete((reply, why) -> client.accept(why == null ? reply(reply, session) : failure(why)));
    }

    ServedRead read(FrameBody.Query request, Consumer<FrameBody> client) {
        AtomicBoolean started = new AtomicBoolean();
        CompletableFuture<byte[]> result =
                handler.read(request.level(), request.payload().bytes(), () -> started.set(true));
        result.whenComplete((bytes, why) ->
                client.accept(why == null ? result("query", () -> bytes) : readFailure(causeOf(why), started.get())));
        return new ServedRead(node, result, started::get, System.nanoTime());
    }

    private static FrameBody readFailure(Throwable why, boolean started) {
        if (started && why instanceof ReadTimeoutException) {
            return new FrameBody.Failure(FailureKind.TIMED_OUT, String.valueOf(why.getMessage()));
        }
        return started && !(why instanceof RaftException) ? noResult("query", why) : failure(why);
    }

    private FrameBody reply(SessionReply<R> reply, long session) {
        if (reply instanceof SessionReply.Done<R> done) {
            FrameBody result = result("codec", () -> copyOf(codec.encode(done.result()), maxResultBytes));
            return done.result() == null && result instanceof FrameBody.Failure
                    ? new FrameBody.Failure(FailureKind.NULL_RESULT, "the command took effect, and returned null")
                    : result;
        } else if (reply instanceof SessionReply.ResultLost<R> lost) {
            return new FrameBody.Failure(FailureKind.NO_RESULT, lost.detail());
        } else if (reply instanceof SessionReply.Opened<R> opened) {
            return new FrameBody.SessionStatus(
                    new SessionReply.Opened<>(opened.sessionId(), opened.timeToLiveMillis()));
        } else if (reply instanceof SessionReply.Alive<R>) {
            return new FrameBody.SessionStatus(new SessionReply.Alive<>());
        } else if (reply instanceof SessionReply.Closed<R>) {
            return new FrameBody.SessionStatus(new SessionReply.Closed<>());
        } else if (reply instanceof SessionReply.Expired<R> expired) {
            return new FrameBody.SessionStatus(new SessionReply.Expired<>(expired.sessionId()));
        } else if (reply instanceof SessionReply.Refused<R> refused) {
            boolean isEarly = refused.reason() == SessionReply.Reason.OUT_OF_ORDER;
            return new FrameBody.Failure(isEarly ? FailureKind.OUT_OF_ORDER : FailureKind.OVERLOADED, refused.detail());
        }
        // The command is stale. If its client still waits for it, another client has this id since a restore.
        return new FrameBody.SessionStatus(new SessionReply.Expired<>(session));
    }

    /** Copies a result that can be sent. The next command can modify the array before the network thread reads it. */
    static byte[] copyOf(byte[] result, int maxResultBytes) {
        return requireNonNull(result, NULL_ARRAY).length > maxResultBytes ? result : result.clone();
    }

    private FrameBody result(String source, Supplier<byte[]> result) {
        byte[] bytes;
        try {
            bytes = requireNonNull(result.get(), NULL_ARRAY);
        } catch (Throwable e) {
            return noResult(source, e);
        }
        if (bytes.length > maxResultBytes) {
            return new FrameBody.Failure(
                    FailureKind.NO_RESULT, RemoteArguments.tooLarge("result", bytes.length, "server", maxResultBytes));
        }
        return new FrameBody.Result(new Payload(bytes));
    }

    private static FrameBody noResult(String source, Throwable why) {
        return new FrameBody.Failure(FailureKind.NO_RESULT, "The " + source + " failed on the server: " + why);
    }

    private static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static FrameBody failure(Throwable failure) {
        Throwable why = causeOf(failure);
        return new FrameBody.Failure(
                FailureKind.of(why), why instanceof RaftException ? String.valueOf(why.getMessage()) : why.toString());
    }
}
