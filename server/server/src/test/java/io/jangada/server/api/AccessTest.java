package io.jangada.server.api;

import static io.jangada.server.api.AuthServiceTest.assertError;
import static io.jangada.server.api.TestUsers.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.LogoutRequest;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.LockResponse;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.Permission;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the permissions of running watches, leases and locks. */
class AccessTest {
    private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";

    private final TestPort port = new TestPort();
    private final TestUsers users = new TestUsers(port);

    @BeforeEach
    void addUser() {
        users.add("u", Permission.Type.READWRITE, "a");
    }

    @AfterEach
    void close() {
        port.close();
    }

    private void put(String key) {
        users.client("root", KVGrpc.KVBlockingStub.class)
                .put(PutRequest.newBuilder().setKey(bytes(key)).setLease(0).build());
    }

    private Received<WatchResponse> watch() throws InterruptedException {
        return watch(port.tokenOf("u"));
    }

    private <T extends AbstractStub<T>> T client(String token, Class<T> type) {
        return port.client().setHeader("token", token).build(type);
    }

    private Received<WatchResponse> watch(String token) throws InterruptedException {
        Received<WatchResponse> received = new Received<>();
        StreamObserver<WatchRequest> requests =
                client(token, WatchGrpc.WatchStub.class).watch(received);
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("a")))
                .build());
        assertThat(received.next().getCreated()).isTrue();
        put("a");
        assertThat(received.next().getEventsCount()).isEqualTo(1);
        return received;
    }

    private static void assertCanceled(WatchResponse response, String reason) {
        assertThat(response.getEventsCount()).isZero();
        assertThat(response.getCanceled()).isTrue();
        assertThat(response.getCancelReason()).isEqualTo("rpc error: code = " + reason);
    }

    @Test
    void aRunningWatchEndsWithThePermission() throws InterruptedException {
        Received<WatchResponse> received = watch();
        users.apply(new AuthRequest.AddRole("other"));
        put("a");
        assertThat(received.next().getEventsCount()).isEqualTo(1);
        users.apply(new AuthRequest.RevokePermission("u", Bytes.of("a"), Bytes.of("b")));
        put("a");
        assertCanceled(received.next(), "PermissionDenied desc = etcdserver: permission denied");
    }

    @Test
    void withoutALeaderADeniedWatchLeavesItsStreamOpen() throws InterruptedException {
        port.node().lead(NodeId.NONE, 4);
        port.node().hangNext();
        Received<WatchResponse> responses = new Received<>();
        port.client()
                .build(WatchGrpc.WatchStub.class)
                .watch(responses)
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                        .build());
        assertThat(responses.next().getCancelReason()).contains("user name is empty");
    }

    @Test
    void aRunningWatchEndsWithTheUser() throws InterruptedException {
        Received<WatchResponse> received = watch();
        users.apply(new AuthRequest.DeleteUser("u"));
        users.apply(new AuthRequest.AddUser("u", ""));
        users.apply(new AuthRequest.GrantRole("u", "u"));
        put("a");
        assertCanceled(received.next(), "InvalidArgument desc = etcdserver: revision of auth store is old");
    }

    @Test
    void aLeaseBelongsToThoseWhoMayWriteAllItsKeys() {
        LeaseGrpc.LeaseBlockingStub leases = users.client("u", LeaseGrpc.LeaseBlockingStub.class);
        leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build());
        users.client("root", KVGrpc.KVBlockingStub.class)
                .put(PutRequest.newBuilder().setKey(bytes("x")).setLease(7).build());
        assertError(
                () -> users.client("u", KVGrpc.KVBlockingStub.class)
                        .put(PutRequest.newBuilder()
                                .setKey(bytes("a"))
                                .setLease(7)
                                .build()),
                DENIED);
        assertError(
                () -> leases.leaseRevoke(
                        LeaseRevokeRequest.newBuilder().setID(7).build()),
                DENIED);
        LeaseTimeToLiveRequest time =
                LeaseTimeToLiveRequest.newBuilder().setID(7).build();
        assertThat(leases.leaseTimeToLive(time).getGrantedTTL()).isEqualTo(100);
        assertError(() -> leases.leaseTimeToLive(time.toBuilder().setKeys(true).build()), DENIED);
        put("x");
        assertThat(leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build())
                        .hasHeader())
                .isTrue();
    }

    /** Enables authentication again, which also tries the upgrade. */
    private void upgrade() {
        do {
            users.client("root", AuthGrpc.AuthBlockingStub.class).authEnable(AuthEnableRequest.getDefaultInstance());
        } while (!port.store().auth().settings().upgraded());
    }

    private void logOut(String token) {
        client(token, AdminGrpc.AdminBlockingStub.class).logout(LogoutRequest.getDefaultInstance());
    }

    @Test
    void aLogoutEndsOneTokenWithItsWatch() throws InterruptedException {
        String token = port.tokenOf("u");
        Received<WatchResponse> received = watch(token);
        upgrade();
        logOut(token);
        for (String spelling : List.of(token, token + "=")) {
            assertError(() -> logOut(spelling), "UNAUTHENTICATED etcdserver: invalid auth token");
        }
        put("a");
        assertCanceled(received.next(), "InvalidArgument desc = etcdserver: revision of auth store is old");
        watch();
    }

    @Test
    void theLogoutsOfOneUserAreLimited() {
        upgrade();
        for (int i = 0; i < 1_000; i++) {
            users.apply(new AuthRequest.EndToken("u", Bytes.of("t" + i), Long.MAX_VALUE, 0));
        }
        assertThatThrownBy(() -> logOut(port.tokenOf("u"))).hasMessageContaining("change its password");
        logOut(port.tokenOf("root"));
    }

    @Test
    void aLockCannotUseTheLeaseOfAnotherUser() {
        upgrade();
        users.client("root", LeaseGrpc.LeaseBlockingStub.class)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build());
        LockRequest lock =
                LockRequest.newBuilder().setName(bytes("a")).setLease(7).build();
        assertError(() -> users.client("u", LockGrpc.LockBlockingStub.class).lock(lock), DENIED);
    }

    @Test
    void aLockNeedsAllKeysOfItsName() {
        LockGrpc.LockBlockingStub locks = users.client("u", LockGrpc.LockBlockingStub.class);
        assertThat(locks.lock(LockRequest.newBuilder().setName(bytes("a1")).build())
                        .getKey()
                        .toStringUtf8())
                .startsWith("a1/");
        int before = port.store().leases().ids().size();
        assertError(
                () -> locks.lock(LockRequest.newBuilder().setName(bytes("b")).build()), DENIED);
        assertThat(port.store().leases().ids()).hasSize(before);
    }

    /** Renews the lease of a key of the user, makes a change, and returns the error of the next renewal. */
    private String renewalAfter(AuthRequest change) throws InterruptedException {
        users.client("u", LeaseGrpc.LeaseBlockingStub.class)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build());
        users.client("u", KVGrpc.KVBlockingStub.class)
                .put(PutRequest.newBuilder().setKey(bytes("a")).setLease(7).build());
        Received<LeaseKeepAliveResponse> received = new Received<>();
        StreamObserver<LeaseKeepAliveRequest> renewals =
                users.client("u", LeaseGrpc.LeaseStub.class).leaseKeepAlive(received);
        LeaseKeepAliveRequest renewal =
                LeaseKeepAliveRequest.newBuilder().setID(7).build();
        for (int i = 0; i < 500; i++) {
            renewals.onNext(renewal);
        }
        assertThat(received.next(500)).allMatch(response -> response.getTTL() == 100);
        users.apply(change);
        long applied = port.store().lastApplied();
        renewals.onNext(renewal);
        String end = received.end();
        assertThat(port.store().lastApplied()).isEqualTo(applied);
        return end;
    }

    @Test
    void aDeletedUserRenewsNoLease() throws InterruptedException {
        assertThat(renewalAfter(new AuthRequest.DeleteUser("u"))).endsWith("revision of auth store is old");
    }

    @Test
    void aRenewalNeedsThePermissionForTheKeysOfTheLease() throws InterruptedException {
        assertThat(renewalAfter(new AuthRequest.RevokeRole("u", "u"))).isEqualTo(DENIED);
    }

    @Test
    void aUserWhoLosesThePermissionWhileWaitingGetsNoLock() throws InterruptedException {
        Received<WatchResponse> line = new Received<>();
        users.client("root", WatchGrpc.WatchStub.class)
                .watch(line)
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(bytes("a/"))
                                .setRangeEnd(bytes("a0")))
                        .build());
        line.next();
        LockRequest lock = LockRequest.newBuilder().setName(bytes("a")).build();
        LockGrpc.LockBlockingStub owner = users.client("root", LockGrpc.LockBlockingStub.class);
        ByteString held = owner.lock(lock).getKey();
        line.next();
        Received<LockResponse> waiter = new Received<>();
        users.client("u", LockGrpc.LockStub.class).lock(lock, waiter);
        line.next();
        users.apply(new AuthRequest.RevokeRole("u", "u"));
        owner.unlock(UnlockRequest.newBuilder().setKey(held).build());
        assertThat(waiter.end()).isEqualTo(DENIED);
        assertThat(owner.lock(lock).getKey()).isNotEmpty();
    }

    @Test
    void aTokenCanFollowTheWordBearer() {
        for (String scheme : new String[] {"Bearer ", "bearer  "}) {
            KVGrpc.KVBlockingStub kv = port.client()
                    .setHeader("authorization", scheme + port.tokenOf("u"))
                    .build(KVGrpc.KVBlockingStub.class);
            assertThat(kv.range(RangeRequest.newBuilder().setKey(bytes("a")).build())
                            .getCount())
                    .isZero();
        }
    }
}
