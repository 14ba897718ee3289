package io.jangada.server.api.call;

import io.grpc.stub.StreamObserver;

/**
 * A client stream with any number of requests. It receives none while the client does not read its responses.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
public abstract class RequestStream<Q, A> extends ClientStream<A> implements StreamObserver<Q> {
    private boolean allReceived;

    public RequestStream(StreamObserver<A> observer, OpenStreams streams) {
        super(observer, streams);
    }

    /** Starts to receive requests. */
    public final StreamObserver<Q> begin() {
        open();
        return this;
    }

    public abstract void handle(Q request);

    /** Returns whether the stream can handle another request now. */
    public abstract boolean canReceive();

    /** Returns whether there is nothing to send any longer unless the client sends another request. */
    public abstract boolean isDone();

    /** Call this when the result of {@link #canReceive} may have changed. Waiting requests are handled at once. */
    public final void updateReceiving() {
        call().setSuspended(!canReceive());
    }

    @Override
    public void ready() {
        updateReceiving();
        completeIfDone();
    }

    private void completeIfDone() {
        if (allReceived && isDone()) {
            complete();
        }
    }

    @Override
    public final void onNext(Q request) {
        if (hasEnded()) {
            return;
        }
        try {
            handle(request);
        } catch (RuntimeException e) {
            fail(e);
        }
        updateReceiving();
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
