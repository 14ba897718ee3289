package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.cli.load.OpenLoop;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Puts a key at a constant rate. */
final class Updates {
    private static final int MAX_PENDING = 1_000;

    private final KVGrpc.KVStub kv;
    private final ByteString key;
    private final UpdatePlan plan;
    private final Consumer<Status> failure;

    Updates(Channel channel, ByteString key, UpdatePlan plan, Consumer<Status> failure) {
        this.kv = KVGrpc.newStub(channel);
        this.key = key;
        this.plan = plan;
        this.failure = failure;
    }

    /**
     * Sends updates for this time, and waits for their answers.
     *
     * @param first the number of the first update
     * @param check runs before each update and can end this method with an exception
     */
    void send(long first, int seconds, Runnable check) throws InterruptedException {
        OpenLoop.Target puts = (number, due) -> {
            check.run();
            Answer answer = new Answer();
            kv.withDeadlineAfter(1, TimeUnit.MINUTES).put(request(first + number, due), answer);
            return answer.ended;
        };
        OpenLoop.run(puts, plan.rate(), seconds, MAX_PENDING);
    }

    private PutRequest request(long number, long due) {
        ByteBuffer value = ByteBuffer.allocate(plan.valueBytes()).order(ByteOrder.LITTLE_ENDIAN);
        value.putLong(number).putLong(due).rewind();
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    private final class Answer implements StreamObserver<PutResponse> {
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        @Override
        public void onNext(PutResponse response) {
            // Only the events are measured.
        }

        @Override
        public void onError(Throwable error) {
            failure.accept(Status.fromThrowable(error));
            ended.complete(false);
        }

        @Override
        public void onCompleted() {
            ended.complete(true);
        }
    }
}
