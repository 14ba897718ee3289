package io.jangada.server.command;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.Member;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MoveLeaderRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.Iterator;

/** The calls of a {@link TrainingRun} to one member: those that Kubernetes and other clients use most. */
record TrainingCalls(Channel channel) {
    /** The launcher raises this for a cache with profiles. They speed up a server only if its usual path was hot. */
    static final int UPDATES = Integer.getInteger("jangada.training.updates", 2);

    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final ByteString END = ByteString.copyFromUtf8("kez");

    /** Sends the calls. If the member leads, it then transfers the leadership to the member with this name. */
    void send(String successor) {
        ClusterGrpc.ClusterBlockingStub cluster =
                ClusterGrpc.newBlockingStub(channel).withWaitForReady();
        cluster.memberList(MemberListRequest.getDefaultInstance());
        useKeys();
        MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
        StatusResponse status = maintenance.status(StatusRequest.getDefaultInstance());
        for (Member member :
                cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersList()) {
            if (member.getName().equals(successor)
                    && status.getLeader() == status.getHeader().getMemberId()) {
                maintenance.moveLeader(MoveLeaderRequest.newBuilder()
                        .setTargetID(member.getID())
                        .build());
            }
        }
    }

    private void useKeys() {
        KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(channel);
        LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
        long lease = leases.leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
        PutRequest put = PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFrom(new byte[4_096]))
                .setLease(lease)
                .build();
        long revision = keys.put(put).getHeader().getRevision();
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(KEY)
                .setRangeEnd(END)
                .setPrevKv(true)
                .setStartRevision(revision);
        Iterator<WatchResponse> events = stream(
                WatchGrpc.getWatchMethod(),
                WatchRequest.newBuilder().setCreateRequest(watch).build());
        events.next();
        events.next();
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        TxnRequest.Builder update = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(KEY).setTarget(Compare.CompareTarget.MOD))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(RequestOp.newBuilder().setRequestRange(get));
        // The first comparison fails.
        for (int i = 0; i < UPDATES; i++) {
            TxnResponse response = keys.txn(update.build());
            update.getCompareBuilder(0).setModRevision(response.getHeader().getRevision());
            if (response.getSucceeded()) {
                events.next();
            }
            keys.range(get);
        }
        keys.range(get.toBuilder().setRangeEnd(END).setLimit(500).build());
        stream(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                .next();
        leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build());
        keys.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build());
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        keys.compact(CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build());
    }

    /** Sends one request in a stream, which ends with the connection. */
    private <Q, A> Iterator<A> stream(MethodDescriptor<Q, A> method, Q request) {
        return ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, request);
    }
}
