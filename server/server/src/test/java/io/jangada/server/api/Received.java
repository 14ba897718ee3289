package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The responses of a stream, and its end. Each method waits for them. */
final class Received<T> implements StreamObserver<T> {
    private final BlockingQueue<Item<T>> all = new LinkedBlockingQueue<>();

    /** A response, or the status at the end. */
    private record Item<T>(@Nullable T response, @Nullable String end) {}

    @Override
    public void onNext(T response) {
        all.add(new Item<>(response, null));
    }

    @Override
    public void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        all.add(new Item<>(null, status.getCode() + " " + status.getDescription()));
    }

    @Override
    public void onCompleted() {
        all.add(new Item<>(null, "completed"));
    }

    T next() throws InterruptedException {
        Item<T> item = poll();
        assertThat(item.end()).as("a response is expected, not the end").isNull();
        return Objects.requireNonNull(item.response());
    }

    List<T> next(int count) throws InterruptedException {
        List<T> responses = new ArrayList<>();
        while (responses.size() < count) {
            responses.add(next());
        }
        return responses;
    }

    /** Waits for the end of the stream and returns its status; there must be no other response. */
    String end() throws InterruptedException {
        Item<T> item = poll();
        assertThat(item.response()).as("the end is expected, not a response").isNull();
        return Objects.requireNonNull(item.end());
    }

    /** Returns the status at the end, the reason why a watch was not created, or an empty text for other responses. */
    String errorOrFirst() throws InterruptedException {
        Item<T> item = poll();
        String end = item.end();
        if (end != null) {
            return end;
        }
        return item.response() instanceof WatchResponse watch ? watch.getCancelReason() : "";
    }

    /** Converts the next response, or the status at the end. */
    String firstOr(Function<T, String> ofResponse, Function<String, String> ofEnd) throws InterruptedException {
        Item<T> item = poll();
        String end = item.end();
        return end == null ? ofResponse.apply(Objects.requireNonNull(item.response())) : ofEnd.apply(end);
    }

    private Item<T> poll() throws InterruptedException {
        Item<T> next = all.poll(60, TimeUnit.SECONDS);
        return Objects.requireNonNull(next, "nothing was received within a minute");
    }
}
