package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.CompactionResponse;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseRevokeResponse;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.ResponseOp;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The connection of a client to a real member. */
record GrpcEndpoint(String name, Channel channel, ClientTime time) implements Endpoint {
    private static final long LIMIT_SECONDS = 3;

    @Override
    public CompletableFuture<KvResponse> send(KvRequest request) {
        if (request instanceof PutRequest put) {
            GrpcReply<PutResponse> reply = new GrpcReply<>();
            kv().put(put(put), reply);
            return reply.response()
                    .thenApply(
                            response -> new KvResponse.Put(response.getHeader().getRevision(), null));
        }
        if (request instanceof DeleteRangeRequest delete) {
            GrpcReply<DeleteRangeResponse> reply = new GrpcReply<>();
            kv().deleteRange(delete(delete), reply);
            return reply.response()
                    .thenApply(
                            response -> deletion(response, response.getHeader().getRevision()));
        }
        if (request instanceof TxnRequest txn) {
            io.jangada.etcd.rpc.TxnRequest.Builder steps = io.jangada.etcd.rpc.TxnRequest.newBuilder();
            txn.success().forEach(step -> steps.addSuccess(step(step)));
            GrpcReply<TxnResponse> reply = new GrpcReply<>();
            kv().txn(steps.build(), reply);
            return reply.response().thenApply(GrpcEndpoint::transaction);
        }
        if (request instanceof CompactRequest compact) {
            GrpcReply<CompactionResponse> reply = new GrpcReply<>();
            kv().compact(
                            CompactionRequest.newBuilder()
                                    .setRevision(compact.revision())
                                    .build(),
                            reply);
            return reply.response()
                    .thenApply(response ->
                            new KvResponse.Compact(response.getHeader().getRevision()));
        }
        return sendLease(request);
    }

    private CompletableFuture<KvResponse> sendLease(KvRequest request) {
        LeaseGrpc.LeaseStub leases = LeaseGrpc.newStub(channel).withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS);
        if (request instanceof LeaseGrantRequest grant) {
            GrpcReply<LeaseGrantResponse> reply = new GrpcReply<>();
            leases.leaseGrant(
                    io.jangada.etcd.rpc.LeaseGrantRequest.newBuilder()
                            .setID(grant.id())
                            .setTTL(grant.ttlSeconds())
                            .build(),
                    reply);
            return reply.response()
                    .thenApply(response -> new KvResponse.LeaseGrant(
                            response.getHeader().getRevision(), response.getID(), response.getTTL()));
        }
        if (request instanceof LeaseRevokeRequest revoke) {
            GrpcReply<LeaseRevokeResponse> reply = new GrpcReply<>();
            leases.leaseRevoke(
                    io.jangada.etcd.rpc.LeaseRevokeRequest.newBuilder()
                            .setID(revoke.id())
                            .build(),
                    reply);
            return reply.response()
                    .thenApply(response ->
                            new KvResponse.LeaseRevoke(response.getHeader().getRevision(), true));
        }
        if (request instanceof LeaseRenewRequest renew) {
            GrpcReply<LeaseKeepAliveResponse> reply = new GrpcReply<>();
            StreamObserver<LeaseKeepAliveRequest> renewals = leases.leaseKeepAlive(reply);
            renewals.onNext(
                    LeaseKeepAliveRequest.newBuilder().setID(renew.ids().get(0)).build());
            renewals.onCompleted();
            return reply.response()
                    .thenApply(response ->
                            new KvResponse.LeaseRenew(response.getHeader().getRevision(), List.of(response.getTTL())));
        }
        throw new IllegalArgumentException("the clients never send " + request);
    }

    private KVGrpc.KVStub kv() {
        return KVGrpc.newStub(channel).withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    private static io.jangada.etcd.rpc.PutRequest put(PutRequest put) {
        return io.jangada.etcd.rpc.PutRequest.newBuilder()
                .setKey(bytes(put.key()))
                .setValue(bytes(put.value()))
                .setLease(put.lease())
                .build();
    }

    private static io.jangada.etcd.rpc.DeleteRangeRequest delete(DeleteRangeRequest delete) {
        return io.jangada.etcd.rpc.DeleteRangeRequest.newBuilder()
                .setKey(bytes(delete.key()))
                .setRangeEnd(bytes(delete.rangeEnd()))
                .build();
    }

    private static RequestOp step(KvRequest step) {
        return step instanceof PutRequest put
                ? RequestOp.newBuilder().setRequestPut(put(put)).build()
                : RequestOp.newBuilder()
                        .setRequestDeleteRange(delete((DeleteRangeRequest) step))
                        .build();
    }

    private static KvResponse transaction(TxnResponse response) {
        long revision = response.getHeader().getRevision();
        List<KvResponse> steps = response.getResponsesList().stream()
                .map(step -> step(step, revision))
                .toList();
        return new KvResponse.Txn(revision, response.getSucceeded(), steps);
    }

    private static KvResponse step(ResponseOp step, long revision) {
        return step.hasResponsePut()
                ? new KvResponse.Put(revision, null)
                : deletion(step.getResponseDeleteRange(), revision);
    }

    private static KvResponse deletion(DeleteRangeResponse response, long revision) {
        return new KvResponse.DeleteRange(revision, response.getDeleted(), List.of());
    }

    static ByteString bytes(Bytes bytes) {
        return ByteString.copyFrom(bytes.array());
    }

    @Override
    public Runnable watch(WatchOptions options, long startRevision, Receiver receiver) {
        return new GrpcWatch(startRevision, receiver, time).begin(channel, options);
    }
}
