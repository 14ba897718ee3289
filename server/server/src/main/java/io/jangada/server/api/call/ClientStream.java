package io.jangada.server.api.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ServerError;
import io.jangada.server.rpc.IncomingCall;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call that lasts until its client, or this server, ends it. Subclasses run on the event loop of the connection.
 *
 * @param <A> the type of the responses
 */
public abstract class ClientStream<A> {
    /** The pause between checks whether there is a leader, for clients that require one. */
    private static final long LEADER_CHECK_MILLIS = 500;

    /** The memory for one read of the store, until its result is sent. */
    public static final long READ_BYTES = 2 << 20;

    private final ServerCallStreamObserver<A> observer;
    private final IncomingCall call = IncomingCall.current();
    private final OpenStreams streams;
    private final Runnable stop = this::stop;
    private @Nullable Future<?> deadline;
    private @Nullable Future<?> leaderCheck;
    private @Nullable CompletableFuture<?> lastRead;
    private boolean ended;
    private boolean awaitsRebuild;

    /** Creates a stream for a call that has just been received. Call this on its event loop, then {@link #open}. */
    public ClientStream(StreamObserver<A> observer, OpenStreams streams) {
        this.observer = (ServerCallStreamObserver<A>) observer;
        this.streams = streams;
        this.observer.setOnCancelHandler(this::left);
        // An interceptor can end the call too.
        this.observer.setOnCloseHandler(this::left);
        this.observer.setOnReadyHandler(() -> inOrder(this::ready));
    }

    /**
     * Lets the stream end at the client's deadline, when the server stops, or when there is no leader and the client
     * requires one.
     */
    public final void open() {
        long timeoutMillis = call.timeoutMillis();
        if (timeoutMillis > 0) {
            // A client that has lost its network cannot cancel the call.
            Runnable timeOut = () -> fail(ServerError.DEADLINE_EXCEEDED.status());
            deadline = eventLoop().schedule(timeOut, timeoutMillis, TimeUnit.MILLISECONDS);
        }
        streams.add(stop);
        if (call.requiresLeader()) {
            checkLeader(call.nanoTime());
        }
    }

    /** Called when the client can receive more responses. */
    public abstract void ready();

    /** Called once when the stream ends, for whatever reason. */
    public abstract void close();

    public final IncomingCall call() {
        return call;
    }

    public final Charge charge() {
        return call.charge();
    }

    public final EventLoop eventLoop() {
        return call.eventLoop();
    }

    /** Returns whether the client has received all previous responses. */
    public final boolean isReady() {
        return !ended && observer.isReady();
    }

    /** Like {@link #isReady}, but false while the store is being rebuilt. {@link #ready} is called again then. */
    public final boolean isReadyWith(Rebuild rebuild) {
        boolean mayAnswer = rebuild.mayAnswer();
        if (!mayAnswer && !awaitsRebuild && !ended) {
            awaitsRebuild = true;
            eventLoop().schedule(this::checkRebuild, LEADER_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
        return mayAnswer && isReady();
    }

    private void checkRebuild() {
        awaitsRebuild = false;
        ready();
    }

    public final boolean hasEnded() {
        return ended;
    }

    /** Runs an action on the event loop, immediately if this thread is the event loop. */
    public final void inOrder(Runnable action) {
        if (eventLoop().inEventLoop()) {
            action.run();
        } else {
            eventLoop().execute(action);
        }
    }

    /** Runs a read on other threads. If it throws an exception, the stream fails. Start one read at a time. */
    public final void readOn(Executor threads, Runnable read) {
        lastRead = CompletableFuture.runAsync(read, threads).exceptionally(failure -> {
            fail(failure);
            return null;
        });
    }

    public final void send(A response) {
        if (!ended) {
            observer.onNext(response);
        }
    }

    /** Ends the stream regularly. */
    final void complete() {
        if (!ended) {
            finish();
            observer.onCompleted();
        }
    }

    /** Ends the stream with an error. Thread-safe. */
    public final void fail(Throwable failure) {
        GrpcErrors.noteLimit(charge(), GrpcErrors.causeOf(failure));
        fail(GrpcErrors.statusOf(getClass().getSimpleName(), GrpcErrors.causeOf(failure)));
    }

    private void fail(Status status) {
        inOrder(() -> {
            if (!ended) {
                finish();
                observer.onError(new StatusRuntimeException(status));
            }
        });
    }

    private void stop() {
        fail(ServerError.STOPPED.status());
    }

    /** Ends the stream after its client has canceled the call or lost the connection. */
    final void left() {
        inOrder(this::finish);
    }

    private void finish() {
        if (!ended) {
            ended = true;
            streams.remove(stop);
            if (deadline != null) {
                deadline.cancel(false);
            }
            if (leaderCheck != null) {
                leaderCheck.cancel(false);
            }
            if (lastRead != null) {
                charge().keepUntil(lastRead);
            }
            close();
        }
    }

    private void checkLeader(long lastSeenNanos) {
        long now = call.nanoTime();
        boolean known = streams.leaderKnown();
        if (!known && now - lastSeenNanos > streams.leaderPatienceNanos()) {
            fail(ServerError.NO_LEADER.status());
        } else if (!ended) {
            leaderCheck = eventLoop()
                    .schedule(
                            () -> checkLeader(known ? now : lastSeenNanos), LEADER_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
