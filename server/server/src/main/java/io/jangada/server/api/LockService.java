package io.jangada.server.api;

import io.grpc.ServerServiceDefinition;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.LockResponse;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.lock.UnlockResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EtcdHeaders;

/** The Lock service: locks that end with the lease of their owner. */
final class LockService {
    private final KeyValueStore store;
    private final EtcdHeaders headers;
    private final Commands commands;
    private final WaitingClients waiting;

    LockService(KeyValueStore store, EtcdHeaders headers, Commands commands, WaitingClients waiting) {
        this.store = store;
        this.headers = headers;
        this.commands = commands;
        this.waiting = waiting;
    }

    ServerServiceDefinition definition(Backend backend) {
        return new ServiceMethods(backend, LockGrpc.getServiceDescriptor())
                .waiting(LockGrpc.getLockMethod(), "lock", this::lock)
                .unary(LockGrpc.getUnlockMethod(), "unlock", this::unlock)
                .build();
    }

    void lock(LockRequest request, UnaryCall<LockResponse> call) {
        call.replyAfter(
                waiting.enter(ByteStrings.of(request.getName()), request.getLease(), Bytes.EMPTY, call),
                place -> LockResponse.newBuilder()
                        .setHeader(headers.at(store.revision()))
                        .setKey(ByteStrings.of(place.key()))
                        .build());
    }

    void unlock(UnlockRequest request, UnaryCall<UnlockResponse> call) {
        DeleteRangeRequest delete = new DeleteRangeRequest(ByteStrings.of(request.getKey()), Bytes.EMPTY, false);
        call.replyAfter(
                commands.propose(delete, call),
                deleted -> UnlockResponse.newBuilder()
                        .setHeader(headers.at(deleted.revision()))
                        .build());
    }
}
