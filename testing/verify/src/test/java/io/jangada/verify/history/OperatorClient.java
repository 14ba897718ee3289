package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.TransferRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleGetRequest;
import io.jangada.etcd.rpc.AuthUserGetRequest;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.MemberPromoteRequest;
import io.jangada.etcd.rpc.MoveLeaderRequest;
import io.jangada.testkit.sim.Activity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** An operator who inspects and maintains the cluster. The calls must neither fail internally nor disturb others. */
final class OperatorClient extends ServiceClient {
    private final List<Runnable> calls = new ArrayList<>();

    OperatorClient(KvCluster cluster) {
        super(cluster);
        for (MethodDescriptor<?, ?> method : List.of(
                MaintenanceGrpc.getStatusMethod(),
                MaintenanceGrpc.getAlarmMethod(),
                MaintenanceGrpc.getHashMethod(),
                MaintenanceGrpc.getDefragmentMethod(),
                ClusterGrpc.getMemberListMethod(),
                AdminGrpc.getStateMethod(),
                AdminGrpc.getUsageMethod(),
                LeaseGrpc.getLeaseLeasesMethod(),
                AuthGrpc.getAuthStatusMethod(),
                AuthGrpc.getUserListMethod(),
                AuthGrpc.getRoleListMethod(),
                HealthGrpc.getWatchMethod())) {
            addWithEmptyRequest(method);
        }
        add(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                () -> LeaseTimeToLiveRequest.newBuilder()
                        .setID(chance.between(1, 9))
                        .setKeys(true)
                        .build());
        add(
                AuthGrpc.getUserGetMethod(),
                () -> AuthUserGetRequest.newBuilder().setName("app").build());
        add(
                AuthGrpc.getRoleGetMethod(),
                () -> AuthRoleGetRequest.newBuilder().setRole("app").build());
        if (cluster.plan().has(Activity.TRANSFERS)) {
            add(
                    MaintenanceGrpc.getMoveLeaderMethod(),
                    () -> MoveLeaderRequest.newBuilder().setTargetID(member()).build());
            add(
                    AdminGrpc.getTransferMethod(),
                    () -> TransferRequest.newBuilder().setTarget(member()).build());
        }
        if (cluster.plan().has(Activity.CHANGES)) {
            add(
                    ClusterGrpc.getMemberPromoteMethod(),
                    () -> MemberPromoteRequest.newBuilder().setID(member()).build());
            add(
                    AdminGrpc.getChangeMethod(),
                    () -> ChangeRequest.newBuilder()
                            .setKind(chance.pick(List.of(ChangeRequest.Kind.PROMOTE, ChangeRequest.Kind.DEMOTE)))
                            .setId(member())
                            .build());
        }
    }

    private long member() {
        return cluster.pick().id().value();
    }

    private <Q> void addWithEmptyRequest(MethodDescriptor<Q, ?> method) {
        add(method, () -> method.parseRequest(ByteString.EMPTY.newInput()));
    }

    private <Q, A> void add(MethodDescriptor<Q, A> method, Supplier<Q> request) {
        calls.add(() -> call(method, request.get(), reply -> {}));
    }

    @Override
    void start() {
        chance.pick(calls).run();
        pause(0.5, this::start);
    }
}
