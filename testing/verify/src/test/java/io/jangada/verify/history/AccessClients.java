package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.AuthDisableRequest;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthRoleRevokePermissionRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MemberRemoveRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.testkit.sim.Fault;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * An administrator who changes authentication, a permission and an alarm, and clients who try their calls at once at
 * all members. Each call must follow the changes that were confirmed before it. A serializable read and a watch may use
 * the {@linkplain KvMember#oldestStateNanos older state} of their member.
 */
final class AccessClients extends ServiceClient {
    private static final String USER = "app";
    private static final String HASH = Base64.getEncoder()
            .encodeToString(BCrypt.hashpw(USER, "$2a$04$" + ".".repeat(22)).getBytes(StandardCharsets.UTF_8));

    private static final AuthenticateRequest LOGIN =
            AuthenticateRequest.newBuilder().setName(USER).setPassword(USER).build();

    private final OwnerClients owners;
    private final ConfirmedSwitch enabled = new ConfirmedSwitch();
    private final ConfirmedSwitch noSpace = new ConfirmedSwitch();
    private final Deque<Runnable> setup = new ArrayDeque<>();

    /** The permission for the current key. Each key gets it once, so that late repetitions leave others certain. */
    private ConfirmedSwitch permitted = new ConfirmedSwitch();

    private int keys;
    private String token = SimCall.ANONYMOUS;
    private long loginNanos;

    AccessClients(KvCluster cluster) {
        super(cluster);
        this.owners = new OwnerClients(cluster, enabled, LOGIN, this::key);
    }

    @Override
    void stop() {
        super.stop();
        owners.stop();
    }

    @Override
    void start() {
        for (String name : List.of("root", USER)) {
            prepare(
                    AuthGrpc.getRoleAddMethod(),
                    AuthRoleAddRequest.newBuilder().setName(name).build());
            prepare(
                    AuthGrpc.getUserAddMethod(),
                    AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setHashedPassword(HASH)
                            .build());
            prepare(
                    AuthGrpc.getUserGrantRoleMethod(),
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(name)
                            .setRole(name)
                            .build());
        }
        setup.add(this::change);
        pause(1, setup.remove());
        probeRegularly();
        owners.start();
    }

    private <Q, A> void prepare(MethodDescriptor<Q, A> method, Q request) {
        setup.add(() -> repeat(method, request));
    }

    private <Q, A> void repeat(MethodDescriptor<Q, A> method, Q request) {
        call(
                method,
                request,
                reply -> pause(
                        0.02,
                        reply.isOk() || reply.says("already exists") ? setup.remove() : () -> repeat(method, request)));
    }

    private ByteString key() {
        return bytes("0/" + keys);
    }

    /** Returns whether these clients may have had NOSPACE raised at some moment since this time. */
    boolean mayRaiseNoSpace(long sinceNanos) {
        return noSpace.mayBe(true, sinceNanos);
    }

    private static AlarmRequest alarm(AlarmRequest.AlarmAction action) {
        return AlarmRequest.newBuilder()
                .setAction(action)
                .setAlarm(AlarmType.NOSPACE)
                .setMemberID(99)
                .build();
    }

    private void change() {
        if (noSpace.isOn() || chance.chance(0.05)) {
            change(
                    noSpace,
                    MaintenanceGrpc.getAlarmMethod(),
                    alarm(noSpace.isOn() ? AlarmRequest.AlarmAction.DEACTIVATE : AlarmRequest.AlarmAction.ACTIVATE));
        } else if (!enabled.isOn()) {
            change(enabled, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        } else if (chance.chance(0.1)) {
            change(enabled, AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
        } else if (permitted.isOn()) {
            change(
                    permitted,
                    AuthGrpc.getRoleRevokePermissionMethod(),
                    AuthRoleRevokePermissionRequest.newBuilder()
                            .setRole(USER)
                            .setKey(key())
                            .build());
        } else {
            keys++;
            permitted = new ConfirmedSwitch();
            AuthRoleGrantPermissionRequest.Builder grant =
                    AuthRoleGrantPermissionRequest.newBuilder().setName(USER);
            grant.getPermBuilder().setKey(key()).setPermType(Permission.Type.READWRITE);
            change(permitted, AuthGrpc.getRoleGrantPermissionMethod(), grant.build());
        }
    }

    private <Q, A> void change(ConfirmedSwitch setting, MethodDescriptor<Q, A> method, Q request) {
        setting.begin();
        // These calls start read barriers that are too old for the calls after the confirmation.
        cluster.members().forEach(this::probe);
        call(method, request, reply -> {
            boolean success = reply.isOk() || reply.says("not granted");
            setting.end(success, cluster.now());
            if (success) {
                cluster.members().forEach(this::probe);
                logIn(reply.member());
            }
            pause(
                    success && !noSpace.isOn() ? 0.7 : 0.1,
                    success ? this::change : () -> change(setting, method, request));
        });
    }

    private void logIn(KvMember member) {
        if (enabled.mayBe(false, loginNanos)) {
            call(member, SimCall.ANONYMOUS, AuthGrpc.getAuthenticateMethod(), LOGIN, reply -> {
                if (reply.isOk()) {
                    token = reply.first().getToken();
                    loginNanos = member.hadLeaderSince(reply.sentNanos()) ? reply.sentNanos() : 0;
                    cluster.members().forEach(this::probe);
                }
            });
        }
    }

    private void probeRegularly() {
        probe(chance.pick(cluster.members()));
        pause(0.2, this::probeRegularly);
    }

    /** Sends a serializable read without a user. */
    void readAnonymously(KvMember member) {
        new Probe(member, SimCall.ANONYMOUS).read(true);
    }

    private void probe(KvMember member) {
        Probe probe = new Probe(member, chance.chance(0.3) ? SimCall.ANONYMOUS : token);
        switch (chance.below(9)) {
            case 0 -> probe.read(true);
            case 1 -> probe.read(false);
            case 2 -> probe.watch();
            case 3 -> probe.administer();
            case 4 -> probe.inspect();
            default -> probe.write();
        }
    }

    /** One call, with the permission and the login of its time. */
    private final class Probe {
        private final KvMember member;
        private final String credentials;
        private final long sentNanos = cluster.now();
        private final long tokenNanos = loginNanos;
        private ConfirmedSwitch permission;

        Probe(KvMember member, String credentials) {
            this.member = member;
            this.credentials = credentials;
            this.permission = credentials.equals(SimCall.ANONYMOUS) ? new ConfirmedSwitch() : permitted;
        }

        void write() {
            call(
                    member,
                    credentials,
                    KVGrpc.getPutMethod(),
                    PutRequest.newBuilder().setKey(key()).build(),
                    reply -> {
                        judge("put", reply.status(), false);
                        if (reply.says("space exceeded")
                                && member.hadLeaderSince(sentNanos)
                                && cluster.config().limits().quotaBytes() == 0
                                && !cluster.plan().has(Fault.FULL_DISK)) {
                            cluster.require(noSpace.mayBe(true, sentNanos), "ConfirmedAlarms", reply::toString);
                        }
                    });
        }

        void read(boolean serializable) {
            RangeRequest range = RangeRequest.newBuilder()
                    .setKey(key())
                    .setSerializable(serializable)
                    .build();
            call(
                    member,
                    credentials,
                    KVGrpc.getRangeMethod(),
                    range,
                    reply -> judge("read", reply.status(), serializable));
        }

        void watch() {
            WatchRequest create = WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key()))
                    .build();
            call(
                    member,
                    credentials,
                    WatchGrpc.getWatchMethod(),
                    create,
                    reply -> reply.messages().stream()
                            .findFirst()
                            .ifPresent(created -> judge(
                                    "watch",
                                    created.getCanceled()
                                            ? Status.CANCELLED.withDescription(created.getCancelReason())
                                            : Status.OK,
                                    true)));
        }

        /** Asks for the addresses of the members without a user. A member that catches up answers without them. */
        void inspect() {
            if (!credentials.equals(SimCall.ANONYMOUS)) {
                write();
            } else if (chance.chance(0.5)) {
                call(
                        member,
                        credentials,
                        ClusterGrpc.getMemberListMethod(),
                        MemberListRequest.getDefaultInstance(),
                        reply -> judge("member list", reply.status(), true));
            } else {
                call(member, credentials, AdminGrpc.getStateMethod(), StateRequest.getDefaultInstance(), reply -> {
                    if (!reply.isOk()
                            || reply.first().getMembership().getMembersList().stream()
                                    .anyMatch(each -> each.getPeerUrlsCount() > 0)) {
                        judge("state", reply.status(), true);
                    }
                });
            }
        }

        /** Sends a call for root that the store cannot check. It changes nothing that others use. */
        void administer() {
            permission = new ConfirmedSwitch();
            if (chance.chance(0.5)) {
                AlarmRequest raise = alarm(AlarmRequest.AlarmAction.ACTIVATE).toBuilder()
                        .setAlarm(AlarmType.CORRUPT)
                        .build();
                call(
                        member,
                        credentials,
                        MaintenanceGrpc.getAlarmMethod(),
                        raise,
                        reply -> judge("alarm", reply.status(), false));
            } else {
                call(
                        member,
                        credentials,
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(99).build(),
                        reply -> judge("removal", reply.says("member not found") ? Status.OK : reply.status(), false));
            }
        }

        private void judge(String call, Status status, boolean local) {
            String text = String.valueOf(status.getDescription());
            Supplier<String> violation = () -> member.name() + " answers the " + call + " of " + sentNanos / 1_000_000
                    + " ms " + (credentials.isEmpty() ? "without" : "with") + " a token: " + status;
            boolean hadLeader = member.hadLeaderSince(sentNanos);
            if (status.isOk()) {
                long since = local ? member.oldestStateNanos(sentNanos) : sentNanos;
                cluster.require(
                        enabled.mayBe(false, since) || permission.mayBe(true, since),
                        "NoAccessWithoutPermission",
                        violation);
            } else if (text.contains("permission denied") || text.contains("user name is empty")) {
                long since = local && !hadLeader ? member.oldestStateNanos(sentNanos) : sentNanos;
                boolean valid = !enabled.mayBe(false, tokenNanos) || text.contains("denied");
                cluster.require(
                        enabled.mayBe(true, since) && (permission.mayBe(false, since) || !valid),
                        "NoStaleRefusal",
                        violation);
            } else if (text.contains("invalid auth token") && hadLeader) {
                cluster.require(enabled.mayBe(false, tokenNanos), "NoStaleRefusal", violation);
            }
        }
    }
}
