package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.etcd.rpc.DefragmentRequest;
import io.jangada.etcd.rpc.DefragmentResponse;
import io.jangada.etcd.rpc.DowngradeInfo;
import io.jangada.etcd.rpc.DowngradeRequest;
import io.jangada.etcd.rpc.DowngradeResponse;
import io.jangada.etcd.rpc.HashKVRequest;
import io.jangada.etcd.rpc.HashKVResponse;
import io.jangada.etcd.rpc.HashRequest;
import io.jangada.etcd.rpc.HashResponse;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.MoveLeaderRequest;
import io.jangada.etcd.rpc.MoveLeaderResponse;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.SnapshotResponse;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.StoreHashes;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.UnknownEnumValueException;
import io.jangada.server.cluster.ActiveAlarms;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DiskSpaceReclaimer;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/** The Maintenance service: status, alarms, hashes, defragmentation, leadership transfer and backups. */
final class MaintenanceService {
    /** A version as etcd accepts it: with or without the patch version. */
    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+([-+][0-9A-Za-z.+-]+)?)?");

    private final Backend backend;
    private final RaftNode<?> node;
    private final KeyValueStore store;
    private final EtcdHeaders headers;
    private final ServerLimits limits;
    private final ClusterView clusterView;
    private final MembershipRequests membership;
    private final Backups backups;
    private final Executor wholeStoreReads;
    private final StoreReads reads;
    private final ActiveAlarms alarms;
    private final AlarmCalls alarmCalls;

    MaintenanceService(Backend backend, EtcdHeaders headers, Commands commands) {
        this.backend = backend;
        this.node = backend.node();
        this.store = backend.store();
        this.headers = headers;
        this.limits = backend.limits();
        this.clusterView = backend.clusterView();
        this.membership = backend.membership();
        this.backups = new Backups(backend, headers);
        this.wholeStoreReads = backend.readPool().wholeStore();
        this.reads = new StoreReads(backend.readPool());
        this.alarms = backend.alarms();
        this.alarmCalls = new AlarmCalls(store, alarms, commands, backend.access());
    }

    ServerServiceDefinition definition() {
        return new ServiceMethods(backend, MaintenanceGrpc.getServiceDescriptor())
                        .unary(MaintenanceGrpc.getMoveLeaderMethod(), "move leader", this::moveLeader)
                        .unary(MaintenanceGrpc.getStatusMethod(), "status", this::status)
                        .waiting(MaintenanceGrpc.getDefragmentMethod(), "defragment", this::defragment)
                        .unary(MaintenanceGrpc.getAlarmMethod(), "alarm", this::alarm)
                        .stream(
                                MaintenanceGrpc.getSnapshotMethod(),
                                ServerCalls.asyncServerStreamingCall(this::snapshot))
                        .unary(MaintenanceGrpc.getDowngradeMethod(), "downgrade", this::downgrade)
                        .unary(MaintenanceGrpc.getHashMethod(), "hash", this::hash)
                        .unary(MaintenanceGrpc.getHashKVMethod(), "hash of keys", this::hashKV)
                        .build();
    }

    void moveLeader(MoveLeaderRequest request, UnaryCall<MoveLeaderResponse> call) {
        if (!node.status().raft().leads()) {
            throw new ServerException(ServerError.NOT_LEADER);
        }
        NodeId target = new NodeId(request.getTargetID());
        if (target.isNone() || !clusterView.currentMembership().voters().contains(target)) {
            throw new ServerException(ServerError.BAD_TRANSFEREE);
        }
        if (target.equals(clusterView.self())) {
            call.reply(this::moved);
            return;
        }
        call.asRoot(() -> call.replyAfter(
                membership.transfer(target, call.deadlineNanos(), call.eventLoop()), leader -> moved()));
    }

    private MoveLeaderResponse moved() {
        return MoveLeaderResponse.newBuilder().setHeader(headers.at(0)).build();
    }

    void status(StatusRequest request, UnaryCall<StatusResponse> call) {
        if (alarms.isAnyRaised()) {
            reads.send(call, StoreReads.whole(this::status));
        } else {
            call.reply(this::status);
        }
    }

    /** Rewrites the store of this member without deleted data. Unlike in etcd, reads and writes continue meanwhile. */
    void defragment(DefragmentRequest request, UnaryCall<DefragmentResponse> call) {
        call.replyAfter(DiskSpaceReclaimer.defragment(backend, backend.keptSnapshots(), call.eventLoop()), done -> {
            if (!done) {
                throw new ServerException(ServerError.CANNOT_DEFRAGMENT);
            }
            return DefragmentResponse.newBuilder().setHeader(headers.at(0)).build();
        });
    }

    void alarm(AlarmRequest request, UnaryCall<AlarmResponse> call) {
        call.after(
                alarmCalls.execute(request, call),
                members -> reads.send(
                        call,
                        StoreReads.whole(() -> AlarmResponse.newBuilder()
                                .setHeader(headers.at(0))
                                .addAllAlarms(members.get())
                                .build())));
    }

    /**
     * Sends a backup in the format of the setting {@code backup-format}. Clients of etcd can save both formats, and
     * Jangada's command line can restore both.
     */
    void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> observer) {
        backups.begin((ServerCallStreamObserver<SnapshotResponse>) observer);
    }

    /**
     * Rejects every target version: this server has no older storage version that it could write. So no downgrade is
     * ever in progress.
     */
    void downgrade(DowngradeRequest request, UnaryCall<DowngradeResponse> call) {
        ServerError error = switch (request.getAction()) {
            case VALIDATE, ENABLE ->
                VERSION.matcher(request.getVersion()).matches()
                        ? ServerError.NO_DOWNGRADE_TARGET
                        : ServerError.BAD_DOWNGRADE_VERSION;
            case CANCEL -> ServerError.NO_DOWNGRADE;
            case UNRECOGNIZED -> throw new UnknownEnumValueException("downgrade action", request.getActionValue());
        };
        throw new ServerException(error);
    }

    /** Returns a hash of the whole store of this member. */
    void hash(HashRequest request, UnaryCall<HashResponse> call) {
        readWholeStore(call, progress -> {
            StoreHashes.OfState hash = store.hashes().ofState(progress);
            return HashResponse.newBuilder()
                    .setHeader(headers.at(hash.revision()))
                    .setHash(Long.hashCode(hash.hash()))
                    .build();
        });
    }

    /**
     * Returns a hash of the keys at one revision. Members can be compared at the same revision, even if only one of
     * them has compacted since, which etcd does not support.
     */
    void hashKV(HashKVRequest request, UnaryCall<HashKVResponse> call) {
        readWholeStore(call, progress -> {
            StoreHashes.OfKeys hash = store.hashes().ofKeys(request.getRevision(), progress);
            return HashKVResponse.newBuilder()
                    .setHeader(headers.at(hash.currentRevision()))
                    .setHash(Long.hashCode(hash.hash()))
                    .setCompactRevision(hash.compactRevision())
                    .setHashRevision(hash.revision())
                    .build();
        });
    }

    /** Replies with the result of a long read, which ends early if the client has canceled the call. */
    private <T extends MessageLite> void readWholeStore(UnaryCall<T> call, Function<LongConsumer, T> query) {
        LongConsumer progress = bytes -> {
            if (!call.isOpen()) {
                throw new CancellationException("the client has canceled the call");
            }
        };
        wholeStoreReads.execute(() -> call.step(() -> {
            T answer = query.apply(progress);
            call.reply(() -> answer);
        }));
    }

    StatusResponse status() {
        NodeStatus status = node.status();
        return StatusResponse.newBuilder()
                .setHeader(headers.at(store.revision(), status))
                .setVersion(limits.version().server())
                .setStorageVersion(limits.version().cluster())
                .setDbSize(store.sizeBytes())
                .setDbSizeInUse(store.sizeInUseBytes())
                .setLeader(status.raft().leader().value())
                .setRaftIndex(status.raft().commitIndex())
                .setRaftTerm(status.raft().term())
                .setRaftAppliedIndex(status.appliedIndex())
                .setIsLearner(clusterView.isLearner())
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                .setDbSizeQuota(backend.quotaBytes())
                .addAllErrors(MemberProblems.of(status, backend))
                .build();
    }
}
