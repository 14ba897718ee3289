package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.LeaseLeasesResponse;
import io.jangada.etcd.rpc.LeaseRevokeResponse;
import io.jangada.etcd.rpc.LeaseStatus;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.Lease;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.server.api.LeaseRenewals.Renewal;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.api.call.RequestStream;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.StandingPermission;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The Lease service. Grants, renewals and revocations are commands, so any member can execute them. Every member knows
 * the remaining times.
 */
final class LeaseService {
    private final Backend backend;
    private final KeyValueStore store;
    private final AccessControl access;
    private final EtcdHeaders headers;
    private final Commands commands;
    private final StoreReads reads;
    private final OpenStreams streams;

    LeaseService(Backend backend, EtcdHeaders headers, Commands commands, OpenStreams streams) {
        this.backend = backend;
        this.store = backend.store();
        this.access = backend.access();
        this.headers = headers;
        this.commands = commands;
        this.reads = new StoreReads(backend.readPool());
        this.streams = streams;
    }

    ServerServiceDefinition definition() {
        return new ServiceMethods(backend, LeaseGrpc.getServiceDescriptor())
                        .unary(LeaseGrpc.getLeaseGrantMethod(), "lease grant", this::leaseGrant)
                        .unary(LeaseGrpc.getLeaseRevokeMethod(), "lease revoke", this::leaseRevoke)
                        .unary(LeaseGrpc.getLeaseTimeToLiveMethod(), "lease timetolive", this::leaseTimeToLive)
                        .unary(LeaseGrpc.getLeaseLeasesMethod(), "lease list", this::leaseLeases)
                        .stream(
                                LeaseGrpc.getLeaseKeepAliveMethod(),
                                ServerCalls.asyncBidiStreamingCall(this::leaseKeepAlive))
                        .build();
    }

    void leaseGrant(io.jangada.etcd.rpc.LeaseGrantRequest request, UnaryCall<LeaseGrantResponse> call) {
        LeaseGrantRequest grant = commands.grant(request.getID(), request.getTTL());
        call.replyAfter(
                commands.propose(grant, call),
                granted -> LeaseGrantResponse.newBuilder()
                        .setHeader(headers.at(granted.revision()))
                        .setID(grant.id())
                        .setTTL(grant.ttlSeconds())
                        .build());
    }

    void leaseRevoke(io.jangada.etcd.rpc.LeaseRevokeRequest request, UnaryCall<LeaseRevokeResponse> call) {
        call.replyAfter(
                commands.propose(new LeaseRevokeRequest(request.getID(), LeaseRevokeRequest.ANY), call),
                revoked -> LeaseRevokeResponse.newBuilder()
                        .setHeader(headers.at(revoked.revision()))
                        .build());
    }

    void leaseTimeToLive(LeaseTimeToLiveRequest request, UnaryCall<LeaseTimeToLiveResponse> call) {
        read(call, meter -> timeToLive(request, call.caller(), meter));
    }

    private LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request, Caller caller, LongConsumer meter) {
        long id = request.getID();
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(headers.at(store.revision()))
                .setID(id)
                .setTTL(store.leases().remainingSeconds(id));
        Lease lease = store.leases().find(id);
        if (lease != null) {
            response.setGrantedTTL(lease.ttlSeconds());
            if (request.getKeys()) {
                List<Bytes> keys = new ArrayList<>();
                store.forEachKeyOfLease(id, key -> {
                    meter.accept(key.length());
                    keys.add(key);
                });
                access.requireRead(caller, keys);
                keys.forEach(key -> response.addKeys(ByteStrings.of(key)));
            }
        }
        return response.build();
    }

    void leaseLeases(LeaseLeasesRequest request, UnaryCall<LeaseLeasesResponse> call) {
        read(call, meter -> {
            LeaseLeasesResponse.Builder response =
                    LeaseLeasesResponse.newBuilder().setHeader(headers.at(store.revision()));
            for (long id : store.leasesFor(access.accessOf(call.caller()))) {
                meter.accept(0);
                response.addLeases(LeaseStatus.newBuilder().setID(id));
            }
            return response.build();
        });
    }

    /** Replies with a linearizable read, which is not done on the event loop because it can be large. */
    private <T extends MessageLite> void read(UnaryCall<T> call, Function<LongConsumer, T> query) {
        call.whenCurrent(() -> {
            access.requireUser(call.caller());
            reads.send(call, query);
        });
    }

    StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> observer) {
        return new KeepAliveStream(observer).begin();
    }

    /** The renewals of one client. */
    private final class KeepAliveStream extends RequestStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
        /** A client can have many leases. Its renewals must be read also during a long command. */
        private static final int MAX_PENDING = 10_000;

        private static final long RENEWAL_BYTES = 400;

        private final Caller caller = Caller.current();
        private @Nullable StandingPermission permission;

        private int pending;

        KeepAliveStream(StreamObserver<LeaseKeepAliveResponse> observer) {
            super(observer, streams, backend);
        }

        @Override
        public void handle(LeaseKeepAliveRequest request) {
            long id = request.getID();
            checkAccess(request);
            CompletableFuture<Renewal> renewing = isUnknownToUser(id)
                    ? backend.requests()
                            .sharedBarrier(backend.limits().requestTimeout(), eventLoop())
                            .thenRunAsync(() -> checkAccess(request), eventLoop())
                            .thenCompose(checked -> commands.renew(id, eventLoop()))
                    : commands.renew(id, eventLoop());
            pending++;
            charge().addUntil(renewing, RENEWAL_BYTES);
            renewing.whenComplete((renewal, failure) -> inOrder(() -> {
                pending--;
                if (failure != null) {
                    fail(failure);
                    return;
                }
                send(LeaseKeepAliveResponse.newBuilder()
                        .setHeader(headers.at(renewal.revision()))
                        .setID(id)
                        .setTTL(renewal.ttlSeconds())
                        .build());
                ready();
            }));
        }

        /** A member that lags lacks a new lease. It must not renew it for a user before it knows the owner. */
        private boolean isUnknownToUser(long id) {
            return permission != null
                    && !permission.access().isRoot()
                    && store.leases().find(id) == null;
        }

        /** Each renewal needs the permission to write all keys of the lease or, if it has none, the ownership. */
        @Override
        public void checkAccess(LeaseKeepAliveRequest request) {
            if (permission == null) {
                permission = new StandingPermission(access, caller, null);
            }
            store.requireWritableLease(request.getID(), permission.access());
        }

        @Override
        public boolean canReceive() {
            return pending < MAX_PENDING;
        }

        @Override
        public boolean isDone() {
            return pending == 0;
        }

        @Override
        public void close() {
            // Pending renewals are shared with other streams, so they continue.
        }
    }
}
