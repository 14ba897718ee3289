package io.jangada.server.api.call;

import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.WatchRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client stream with any number of requests. It receives none while the client does not read its responses.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
public abstract class RequestStream<Q, A> extends ClientStream<A> implements StreamObserver<Q> {
    private final Backend backend;
    private boolean allReceived;

    /** A request that was refused by a state that may be stale. The later ones wait for it. */
    private @Nullable Q refused;

    private boolean confirmed;

    public RequestStream(StreamObserver<A> observer, OpenStreams streams, Backend backend) {
        super(observer, streams);
        this.backend = backend;
    }

    /** Starts to receive requests. */
    public final StreamObserver<Q> begin() {
        open();
        return this;
    }

    /** Throws an exception if {@link #handle} would refuse the user of this request. */
    public abstract void checkAccess(Q request);

    public abstract void handle(Q request);

    /** Returns whether the stream can handle another request now. */
    public abstract boolean canReceive();

    /** Returns whether there is nothing to send any longer unless the client sends another request. */
    public abstract boolean isDone();

    /** Call this when the result of {@link #canReceive} may have changed. Waiting requests are handled at once. */
    public final void updateReceiving() {
        Q request = refused;
        if (request != null && confirmed && canReceive()) {
            refused = null;
            confirmed = false;
            step(() -> handle(request));
        }
        call().setSuspended(refused != null || !canReceive());
    }

    @Override
    public void ready() {
        updateReceiving();
        completeIfDone();
    }

    private void completeIfDone() {
        if (allReceived && refused == null && isDone()) {
            complete();
        }
    }

    @Override
    public final void onNext(Q request) {
        step(() -> {
            CompletableFuture<?> current = Refusals.confirmIfRefused(
                    backend, call(), request instanceof WatchRequest, () -> checkAccess(request));
            if (current == null) {
                handle(request);
                return;
            }
            refused = request;
            charge().keepWorkUntil(current);
            current.whenCompleteAsync(
                    (index, failure) -> {
                        if (failure != null) {
                            fail(failure);
                        }
                        confirmed = true;
                        ready();
                    },
                    eventLoop());
        });
        updateReceiving();
    }

    private void step(Runnable step) {
        try {
            if (!hasEnded()) {
                step.run();
            }
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    @Override
    public final void onError(Throwable failure) {
        left();
    }

    /** The client sends no more requests, but it still receives responses. */
    @Override
    public final void onCompleted() {
        allReceived = true;
        completeIfDone();
    }
}
