package io.jangada.server.api;

import io.grpc.stub.StreamObserver;

/**
 * A client stream with any number of requests. While the client does not read its responses, the server receives no
 * further requests, so that the responses cannot fill the memory.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
abstract class RequestStream<Q, A> extends ClientStream<A> implements StreamObserver<Q> {
    private boolean receiving;
    private boolean allReceived;

    RequestStream(StreamObserver<A> observer, OpenStreams streams) {
        super(observer, streams);
        observer().disableAutoRequest();
    }

    /** Starts to receive requests. */
    final StreamObserver<Q> begin() {
        open();
        receiveNext();
        return this;
    }

    abstract void handle(Q request);

    /** Returns whether the stream can handle another request now. */
    abstract boolean canReceive();

    /** Returns whether there is nothing to send any longer unless the client sends another request. */
    abstract boolean isDone();

    private void receiveNext() {
        if (!receiving && !allReceived && isReady() && canReceive()) {
            receiving = true;
            observer().request(1);
        }
    }

    @Override
    void ready() {
        receiveNext();
        completeIfDone();
    }

    private void completeIfDone() {
        if (allReceived && isDone()) {
            complete();
        }
    }

    @Override
    public final void onNext(Q request) {
        receiving = false;
        if (hasEnded()) {
            return;
        }
        try {
            handle(request);
        } catch (RuntimeException e) {
            fail(e);
        }
        receiveNext();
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
