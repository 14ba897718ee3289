package io.jangada.verify.history;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Receives the only response to a call. */
final class GrpcReply<T> implements StreamObserver<T> {
    private final CompletableFuture<T> response = new CompletableFuture<>();

    CompletableFuture<T> response() {
        return response;
    }

    @Override
    public void onNext(T value) {
        response.complete(value);
    }

    @Override
    public void onError(Throwable failure) {
        response.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        // Has no effect after a response.
        response.completeExceptionally(new IllegalStateException("the call ended without a response"));
    }
}
