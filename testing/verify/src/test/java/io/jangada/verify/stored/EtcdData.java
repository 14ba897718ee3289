package io.jangada.verify.stored;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.EndLeaseWaitRequest;
import io.jangada.etcd.admin.LogoutRequest;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleGetRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthRoleListRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserGetRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthUserListRequest;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseStatus;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.RestoreState;
import io.jangada.server.data.BackupFile;
import io.jangada.verify.process.TreeRemoval;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads the data of a server through the API of etcd. The password of a user is its name. */
final class EtcdData {
    private final Fixture fixture;
    private final Channel anonymous;
    private Channel channel;

    EtcdData(Fixture fixture, Channel member) {
        this.fixture = fixture;
        anonymous = member;
        channel = member;
    }

    void writeStart() throws Exception {
        for (int version = 0; version < 12; version++) {
            kv().put(put("key" + version % 3, "value " + version));
        }
        long last = kv().range(RangeRequest.newBuilder().setKey(bytes("key0")).build())
                .getHeader()
                .getRevision();
        kv().compact(CompactionRequest.newBuilder().setRevision(last - 4).build());
        writePart(1, "root");
        if (fixture.has("users")) {
            auth().authEnable(AuthEnableRequest.getDefaultInstance());
        }
        writeOwnerAndLongLease(1);
    }

    void writeTail() throws Exception {
        logIn();
        if (fixture.has("restored")) {
            AdminGrpc.newBlockingStub(channel).endLeaseWait(EndLeaseWaitRequest.getDefaultInstance());
        }
        writePart(2, "reader");
        writeOwnerAndLongLease(2);
        if (fixture.has("alarm")) {
            alarm(AlarmRequest.AlarmAction.ACTIVATE);
        }
    }

    private void writePart(int part, String user) {
        kv().put(put("key0", "part " + part));
        kv().txn(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("zero\0é" + part, "")))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("key" + part))))
                .build());
        if (fixture.has("leases")) {
            leases().leaseGrant(LeaseGrantRequest.newBuilder()
                    .setID(part)
                    .setTTL(part * 10_000L)
                    .build());
            kv().put(put("key" + part, "leased").toBuilder().setLease(part).build());
        }
        if (fixture.has("users")) {
            auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(user).build());
            auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(user)
                    .setPerm(Permission.newBuilder()
                            .setPermTypeValue(2 - part)
                            .setKey(bytes("key"))
                            .setRangeEnd(bytes("kez")))
                    .build());
            addUser(user);
        }
    }

    /** Adds a user with the role of the same name. */
    private void addUser(String user) {
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName(user)
                .setPassword(user)
                .build());
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(user)
                .setRole(user)
                .build());
    }

    private void writeOwnerAndLongLease(int part) throws Exception {
        logIn();
        if (fixture.has("owners")) {
            String owner = "owner" + part;
            auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(owner).build());
            auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(owner)
                    .setPerm(Permission.newBuilder().setKey(bytes("key")).setRangeEnd(bytes("kez")))
                    .build());
            addUser(owner);
            awaitPeriodicJobs();
            LeaseGrpc.newBlockingStub(with(token(owner)))
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setID(10L + part)
                            .setTTL(10_000)
                            .build());
            Files.writeString(tokenFile(owner, "valid"), token(owner));
            String ended = token(owner);
            AdminGrpc.newBlockingStub(with(ended)).logout(LogoutRequest.getDefaultInstance());
            Files.writeString(tokenFile(owner, "ended"), ended);
        }
        if (fixture.has("renewed")) {
            leases().leaseGrant(LeaseGrantRequest.newBuilder()
                    .setID(20)
                    .setTTL(part * 100_000L)
                    .build());
            var renewals = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
            renewals.write(LeaseKeepAliveRequest.newBuilder().setID(20).build());
            renewals.read();
            renewals.halfClose();
            awaitPeriodicJobs();
            leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(20).build());
        }
    }

    /** The leader proposes the upgrade of the users, and records the longest lease, in periodic jobs. */
    private static void awaitPeriodicJobs() throws InterruptedException {
        Thread.sleep(3_000);
    }

    private Path tokenFile(String owner, String kind) {
        return fixture.folder().resolve(owner + "-" + kind + ".token");
    }

    void add(String text) {
        logIn();
        if (fixture.has("alarm")) {
            alarm(AlarmRequest.AlarmAction.DEACTIVATE);
        }
        kv().put(put(text, text));
        if (fixture.has("alarm")) {
            alarm(AlarmRequest.AlarmAction.ACTIVATE);
        }
    }

    List<String> content() throws IOException {
        logIn();
        List<String> lines = new ArrayList<>();
        ClusterGrpc.newBlockingStub(channel)
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList()
                .forEach(member -> lines.add("member " + member.getName() + " " + member.getPeerURLsList()));
        RangeRequest.Builder all = RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"));
        long last = kv().range(all.build()).getHeader().getRevision();
        long first = 1;
        if (fixture.has("renewed")) {
            RestoreState state = restoreState();
            lines.add("epoch " + List.of(state.epochIndex(), state.epochRevision(), state.waitSeconds()));
            first = Math.max(1, state.epochRevision() - 1);
        }
        for (long revision = first; revision <= last; revision++) {
            lines.add("revision " + revision + ": "
                    + keys(all.setRevision(revision).build()));
        }
        if (fixture.has("leases")) {
            for (LeaseStatus listed : leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesList()) {
                var lease = leases().leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setID(listed.getID())
                        .setKeys(true)
                        .build());
                lines.add("lease " + lease.getID() + " " + lease.getGrantedTTL() + " "
                        + lease.getKeysList().stream().map(EtcdData::text).toList());
            }
        }
        if (fixture.has("alarm")) {
            alarm(AlarmRequest.AlarmAction.GET)
                    .forEach(alarm -> lines.add("alarm " + alarm.getAlarm() + " " + alarm.getMemberID()));
        }
        if (fixture.has("users")) {
            addUsersAndRoles(lines);
        }
        if (fixture.has("owners")) {
            for (String owner : List.of("owner1", "owner2")) {
                for (String kind : List.of("valid", "ended")) {
                    lines.add(owner + " " + kind + ": " + leasesOf(Files.readString(tokenFile(owner, kind))));
                }
            }
        }
        return lines;
    }

    /** Reads the facts for restores from a backup, because no call returns them. */
    private RestoreState restoreState() throws IOException {
        Path scratch = Files.createTempDirectory("jangada-stored");
        try {
            backUp(scratch.resolve("backup"));
            return restoreStateOf(scratch.resolve("backup"), scratch);
        } finally {
            TreeRemoval.remove(scratch);
        }
    }

    static RestoreState restoreStateOf(Path backup, Path scratch) throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            new BackupFile(backup).restore(scratch, (header, content) -> {
                ByteArrayOutputStream stream = new ByteArrayOutputStream();
                content.writeTo(stream);
                store.restore(header.index(), header.term(), new ByteArrayInputStream(stream.toByteArray()));
            });
            return store.restoreState();
        }
    }

    /** Returns the leases that the holder of a token can list. They omit those of other owners. */
    private String leasesOf(String token) {
        try {
            var listed = LeaseGrpc.newBlockingStub(with(token)).leaseLeases(LeaseLeasesRequest.getDefaultInstance());
            return listed.getLeasesList().stream()
                    .map(LeaseStatus::getID)
                    .toList()
                    .toString();
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().name();
        }
    }

    private String keys(RangeRequest request) {
        try {
            return kv().range(request).getKvsList().stream()
                    .map(EtcdData::text)
                    .toList()
                    .toString();
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                throw e;
            }
            return "compacted";
        }
    }

    private void addUsersAndRoles(List<String> lines) {
        for (String user :
                auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
            token(user);
            var roles =
                    auth().userGet(AuthUserGetRequest.newBuilder().setName(user).build());
            lines.add("user " + user + " " + roles.getRolesList());
        }
        for (String role :
                auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
            auth().roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
                    .getPermList()
                    .forEach(each -> lines.add("role " + role + " " + each.getPermType() + " " + text(each.getKey())
                            + " " + text(each.getRangeEnd())));
        }
    }

    void backUp(Path file) throws IOException {
        List<ByteString> blobs = new ArrayList<>();
        MaintenanceGrpc.newBlockingStub(channel)
                .snapshot(SnapshotRequest.getDefaultInstance())
                .forEachRemaining(response -> blobs.add(response.getBlob()));
        Files.write(file, ByteString.copyFrom(blobs).toByteArray());
    }

    private void logIn() {
        if (fixture.has("users")) {
            channel = with(token("root"));
        }
    }

    private Channel with(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(anonymous, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private String token(String user) {
        return AuthGrpc.newBlockingStub(anonymous)
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(user)
                        .build())
                .getToken();
    }

    private List<AlarmMember> alarm(AlarmRequest.AlarmAction action) {
        AlarmRequest.Builder request = AlarmRequest.newBuilder().setAction(action);
        return MaintenanceGrpc.newBlockingStub(channel)
                .alarm(request.setAlarm(AlarmType.NOSPACE).setMemberID(17).build())
                .getAlarmsList();
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel);
    }

    private LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(channel);
    }

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel);
    }

    private static PutRequest put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static String text(ByteString bytes) {
        return bytes.toStringUtf8().replace("\0", "\\0");
    }

    private static String text(KeyValue key) {
        return text(key.getKey()) + "=" + text(key.getValue()) + " "
                + List.of(key.getCreateRevision(), key.getModRevision(), key.getVersion(), key.getLease());
    }
}
