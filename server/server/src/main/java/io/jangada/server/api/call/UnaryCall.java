package io.jangada.server.api.call;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.auth.Caller;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.measure.CallStage;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.IncomingCall;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of a client with its start time, its deadline, the memory that it uses, and its response.
 *
 * <p>The response is sent on the event loop of the call's connection. Each call gets exactly one response, whatever
 * fails; later ones are ignored.
 */
public final class UnaryCall<T extends MessageLite> extends TimedCall {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryCall.class);

    /** If a client sets a shorter timeout than the server, it gets its response this long before its own timeout. */
    private static final long CLIENT_MARGIN_MILLIS = 200;

    /** The encoding of a larger response would block the event loop for too long. */
    private static final int SMALL_RESPONSE_BYTES = 256 << 10;

    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(null);

    private final String method;
    private final ServerCall<?, T> wire;
    private final Backend backend;
    private final IncomingCall context;
    private final EventLoop eventLoop;
    private final Caller caller = Caller.current().atArrival();
    private final long deadlineNanos;
    /** Releases the memory of the response objects, or of the work for a call that was canceled. */
    private volatile Runnable release = () -> {};

    /** The latest future that this call waits for. */
    private volatile CompletableFuture<?> awaited = NOTHING;

    private volatile boolean executed;
    private volatile boolean ended;
    /** True if the call has ended with its response. Only for the event loop. */
    private boolean answered;

    private volatile Runnable cancelAction = () -> {};
    private Runnable endAction = () -> {};
    /** The response that is read while it is sent, or null. Only for the event loop. */
    private @Nullable StreamedRange streamed;
    /** The revision of the request's changes; 0 if none are known. Only for the event loop. */
    private long appliedAt;

    private UnaryCall(String method, ServerCall<?, T> wire, IncomingCall context, Backend backend, Duration slow) {
        super(method, context, slow);
        this.method = method;
        this.wire = wire;
        this.backend = backend;
        this.context = context;
        this.eventLoop = context.eventLoop();
        this.deadlineNanos = deadlineOf(context, backend.limits(), enter(CallStage.EXECUTE));
    }

    /** Returns the time by which a call must end whose work starts now. */
    public static long deadlineOf(IncomingCall call, ServerLimits limits, long nowNanos) {
        long clientMillis = call.timeoutMillis();
        long allowedMillis = limits.requestTimeout().toMillis();
        if (clientMillis > 0) {
            long margin = Math.min(CLIENT_MARGIN_MILLIS, clientMillis / 10);
            allowedMillis =
                    Math.min(allowedMillis, clientMillis - margin - (nowNanos - call.arrivalNanos()) / 1_000_000);
        }
        return nowNanos + allowedMillis * 1_000_000;
    }

    /**
     * Returns a handler that passes each request with its call to a service. An exception of the service ends the call.
     *
     * @param slow the log reports a call that takes longer, unless this is zero
     */
    public static <Q, T extends MessageLite> ServerCallHandler<Q, T> handler(
            String method, Backend backend, Duration slow, BiConsumer<Q, UnaryCall<T>> service) {
        return (wire, headers) -> new ServerCall.Listener<>() {
            private final UnaryCall<T> call = new UnaryCall<>(method, wire, IncomingCall.current(), backend, slow);

            @Override
            public void onMessage(Q request) {
                call.step(() -> service.accept(request, call));
            }

            @Override
            public void onCancel() {
                call.cancelled();
            }

            @Override
            public void onComplete() {
                call.closeRange();
            }
        };
    }

    /** Returns the client with its credentials. */
    public Caller caller() {
        return caller;
    }

    public EventLoop eventLoop() {
        return eventLoop;
    }

    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns whether the client still waits for a response. Thread-safe. */
    public boolean isOpen() {
        return !ended;
    }

    /** Records that the request has taken effect. From now on, no error may say that it was rejected. Thread-safe. */
    public void executed() {
        executed = true;
    }

    /** Records that only the reading of the response is left. Thread-safe. */
    void readsResponse() {
        enter(CallStage.READ);
        if (!executed) {
            context.onlyReads();
        }
    }

    /** Records that the request has changed keys. Every later error says so. Call this on the event loop. */
    public void applied(long revision) {
        executed();
        appliedAt = revision;
    }

    /** Sets an action that runs when the call ends, for whatever reason. Call this in the handler of the call. */
    public void whenEnded(Runnable action) {
        endAction = action;
    }

    /** Returns the memory of this call. Thread-safe. */
    public Charge charge() {
        return context.charge();
    }

    /** Sets the action that releases memory when the response is encoded. Thread-safe. */
    synchronized void whenEncoded(Runnable action) {
        if (!ended) {
            release = action;
        }
    }

    /** Runs a step of the call on this thread. If it throws an exception, the call fails with that. */
    public void step(Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** Returns a future that completes when this member's store is recent enough for a linearizable read. */
    public CompletableFuture<Long> readBarrier() {
        enter(CallStage.CONFIRM);
        return backend.requests().readBarrier(deadlineNanos, eventLoop);
    }

    /** Runs a step after a {@link #readBarrier}. */
    public void whenCurrent(Runnable step) {
        after(readBarrier(), index -> step.run());
    }

    /** Runs a step if the user is root in the latest state. The store cannot check a change that has no command. */
    public void asRoot(Runnable step) {
        whenCurrent(() -> {
            backend.access().requireRoot(caller);
            enter(CallStage.EXECUTE);
            step.run();
        });
    }

    /** Runs a step of the call on its event loop, immediately if this thread is the event loop. */
    public void onEventLoop(Runnable step) {
        if (eventLoop.inEventLoop()) {
            step(step);
        } else {
            eventLoop.execute(() -> step(step));
        }
    }

    /** Sends the supplied response, or the error that the supplier throws. The supplier runs on the event loop. */
    public void reply(Supplier<T> answer) {
        enter(CallStage.RESPOND);
        onEventLoop(() -> send(answer.get(), null));
    }

    /** Sends a response that this thread has built. This thread also encodes a large one, except as JSON. */
    void replyWith(T answer) {
        enter(CallStage.RESPOND);
        boolean large = answer.getSerializedSize() > SMALL_RESPONSE_BYTES;
        Runnable prepared = large && canStream() && !ended ? context.prepare(answer) : null;
        onEventLoop(() -> send(answer, prepared));
    }

    /** Returns whether {@link #stream} is possible. Thread-safe. */
    public boolean canStream() {
        return context.canSendParts();
    }

    /** Sends a response while it is read. */
    void stream(StreamedRange range) {
        onEventLoop(() -> {
            streamed = range;
            if (ended) {
                range.close();
                return;
            }
            UnsentResponse.follow(context, range.bytes());
            range.sendTo(context);
            noteIfSlow("ok", range.bytes());
        });
    }

    /** Releases the store. A server that stops ends the call while the range may still wait for its client. */
    private void closeRange() {
        if (streamed != null) {
            streamed.close();
        }
    }

    /** When the future completes, sends the response that the function creates from its value, or its failure. */
    public <A> void replyAfter(CompletableFuture<A> outcome, Function<A, T> answer) {
        after(outcome, value -> reply(() -> answer.apply(value)));
    }

    /** When the future completes, runs a step with its value on the same thread, or sends its failure. */
    public <A> void after(CompletableFuture<A> outcome, Consumer<A> next) {
        awaited = outcome;
        outcome.whenComplete((value, failure) -> {
            if (failure == null) {
                step(() -> next.accept(value));
            } else {
                fail(failure);
            }
        });
    }

    /** Sends an error. */
    public void fail(Throwable failure) {
        if (!eventLoop.inEventLoop()) {
            eventLoop.execute(() -> fail(failure));
        } else if (ended) {
            release.run();
        } else {
            Throwable cause = known(GrpcErrors.causeOf(failure));
            GrpcErrors.noteLimit(charge(), cause);
            Status status = GrpcErrors.statusOf(method, cause);
            if (executed && status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                status = ServerError.TIMED_OUT.status();
            }
            sendError(appliedAt == 0 ? status : ServerError.appliedWithoutResponse(appliedAt));
        }
    }

    /**
     * Sets an action that runs if the client cancels the call, or at once if the call has ended without its response.
     * Thread-safe.
     */
    public void whenCancelled(Runnable action) {
        onEventLoop(() -> {
            cancelAction = action;
            if (ended && !answered) {
                action.run();
            }
        });
    }

    /**
     * A canceled call stays in memory until it has an outcome. Not every call reports one, so the charge also ends at
     * the deadline, unless the call waits for a command with a later one.
     */
    private synchronized void cancelled() {
        LOG.debug("the client canceled its call of {}", method);
        if (!ended) {
            noteIfSlow("canceled by the client", 0);
        }
        ended = true;
        CompletableFuture<?> done = new CompletableFuture<>();
        charge().keepUntil(done);
        Runnable expire = () -> awaited.whenComplete((value, failure) -> done.complete(null));
        Future<?> late = eventLoop.schedule(expire, deadlineNanos - nanoTime(), TimeUnit.NANOSECONDS);
        release = () -> {
            late.cancel(false);
            done.complete(null);
        };
        endAction.run();
        cancelAction.run();
        closeRange();
    }

    private void send(T answer, @Nullable Runnable prepared) {
        if (prepared != null) {
            prepared.run();
        }
        if (ended) {
            release.run();
            return;
        }
        ended = true;
        endAction.run();
        try {
            if (prepared == null) {
                wire.sendMessage(answer);
            }
            wire.close(Status.OK, new Metadata());
            answered = true;
        } catch (Throwable e) {
            // Encoding failed, most likely for lack of memory.
            context.end(GrpcErrors.statusOf(method, known(e)));
        }
        release.run();
        UnsentResponse.follow(context, answer.getSerializedSize());
        noteIfSlow("ok", answer.getSerializedSize());
    }

    private void sendError(Status status) {
        ended = true;
        endAction.run();
        wire.close(status, new Metadata());
        noteIfSlow(String.valueOf(status.getDescription()), 0);
    }

    /** Replaces a lack of memory by an error that clients know: a rejection, or an unknown outcome. */
    private Throwable known(Throwable failure) {
        if (!(failure instanceof OutOfMemoryError)) {
            return failure;
        }
        LOG.error("{} failed for lack of memory", method, failure);
        return new ServerException(executed ? ServerError.TIMED_OUT : ServerError.TOO_MANY_REQUESTS);
    }
}
