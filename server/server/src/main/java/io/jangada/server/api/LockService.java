package io.jangada.server.api;

import io.grpc.stub.StreamObserver;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.LockResponse;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.lock.UnlockResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.config.ServerLimits;

/** The Lock service: locks that end with the lease of their owner. */
final class LockService extends LockGrpc.LockImplBase {
    private final KeyValueStore store;
    private final EtcdHeaders headers;
    private final Commands commands;
    private final WaitingClients waiting;
    private final ServerLimits limits;

    LockService(
            KeyValueStore store, EtcdHeaders headers, Commands commands, WaitingClients waiting, ServerLimits limits) {
        this.store = store;
        this.headers = headers;
        this.commands = commands;
        this.waiting = waiting;
        this.limits = limits;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
        UnaryCall<LockResponse> call = UnaryCall.beginWaiting("lock", observer, limits);
        call.step(() -> call.replyAfter(
                waiting.enter(ByteStrings.of(request.getName()), request.getLease(), Bytes.EMPTY, call),
                place -> LockResponse.newBuilder()
                        .setHeader(headers.at(store.revision()))
                        .setKey(ByteStrings.of(place.key()))
                        .build()));
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> observer) {
        UnaryCall<UnlockResponse> call = UnaryCall.begin("unlock", observer, limits);
        DeleteRangeRequest delete = new DeleteRangeRequest(ByteStrings.of(request.getKey()), Bytes.EMPTY, false);
        call.step(() -> call.replyAfter(commands.propose(delete, call), deleted -> UnlockResponse.newBuilder()
                .setHeader(headers.at(deleted.revision()))
                .build()));
    }
}
