package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Puts a key at a constant rate, without waiting for the answers. */
final class Updates implements StreamObserver<PutResponse> {
    private static final int MAX_PENDING = 1_000;

    private final KVGrpc.KVStub kv;
    private final ByteString key;
    private final UpdatePlan plan;
    private final Consumer<Status> failure;
    private final Semaphore free = new Semaphore(MAX_PENDING);

    Updates(Channel channel, ByteString key, UpdatePlan plan, Consumer<Status> failure) {
        this.kv = KVGrpc.newStub(channel);
        this.key = key;
        this.plan = plan;
        this.failure = failure;
    }

    /**
     * Sends the updates with these numbers.
     *
     * @param check runs before each update and can end this method with an exception
     */
    void send(long from, long to, Runnable check) throws InterruptedException {
        long start = System.nanoTime();
        for (long number = from; number < to; number++) {
            check.run();
            long due = start + (number - from) * 1_000_000_000L / plan.rate();
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(this, left);
            }
            free.acquire();
            kv.put(request(number, due), this);
        }
    }

    private PutRequest request(long number, long due) {
        ByteBuffer value = ByteBuffer.allocate(plan.valueBytes()).order(ByteOrder.LITTLE_ENDIAN);
        value.putLong(number).putLong(due).rewind();
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    @Override
    public void onNext(PutResponse response) {
        free.release();
    }

    @Override
    public void onError(Throwable error) {
        failure.accept(Status.fromThrowable(error));
        free.release();
    }

    @Override
    public void onCompleted() {
        // The answer has been handled.
    }
}
