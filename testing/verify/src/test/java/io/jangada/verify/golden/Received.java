package io.jangada.verify.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The responses of a stream, in order. */
final class Received<T> implements StreamObserver<T> {
    private static final long LIMIT_SECONDS = 60;

    private final BlockingQueue<T> responses = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();

    @Override
    public void onNext(T response) {
        responses.add(response);
    }

    @Override
    public void onError(Throwable failure) {
        errors.add(failure);
    }

    @Override
    public void onCompleted() {}

    /** Waits for the next response. */
    T next() throws InterruptedException {
        T response = responses.poll(LIMIT_SECONDS, TimeUnit.SECONDS);
        assertThat(response).as("next response; errors: %s", errors).isNotNull();
        return response;
    }

    /** Waits for this many responses. */
    List<T> next(int count) throws InterruptedException {
        List<T> next = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            next.add(next());
        }
        return next;
    }
}
