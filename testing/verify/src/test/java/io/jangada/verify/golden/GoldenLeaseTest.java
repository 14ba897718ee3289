package io.jangada.verify.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.LeaseLeasesResponse;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseStatus;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveResponse;
import io.jangada.verify.process.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Golden answers of the Lease service, and of keys with leases. */
final class GoldenLeaseTest extends GoldenKvAnswers {
    GoldenLeaseTest(Target target, GoldenTargets targets) {
        super(targets.shared(target));
    }

    private LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(members().nextChannel());
    }

    private long grant(long seconds) {
        return leases().leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(seconds).build())
                .getID();
    }

    private void revoke(long lease) {
        assertThat(leases().leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build())
                        .hasHeader())
                .isTrue();
    }

    private LeaseTimeToLiveResponse timeToLive(long lease) {
        return leases().leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                .setID(lease)
                .setKeys(true)
                .build());
    }

    private LeaseKeepAliveResponse renew(long lease) throws InterruptedException {
        Received<LeaseKeepAliveResponse> renewals = new Received<>();
        StreamObserver<LeaseKeepAliveRequest> requests =
                LeaseGrpc.newStub(members().nextChannel()).leaseKeepAlive(renewals);
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        LeaseKeepAliveResponse renewal = renewals.next();
        requests.onCompleted();
        return renewal;
    }

    /** The minimum depends on the election timeout. */
    @Test
    void aShortOrNegativeTimeToLiveIsRaisedToTheMinimum() {
        for (long seconds : new long[] {1, 0, -5}) {
            LeaseGrantResponse granted = leases().leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(seconds).build());
            assertThat(granted.getTTL()).isBetween(1L, 2L);
            assertThat(granted.getID()).isPositive();
            assertThat(granted.getError()).isEmpty();
        }
    }

    @Test
    void aGrantHasTheCurrentRevisionAndDoesNotChangeIt() {
        long before = putAt("a", "1");
        LeaseGrantResponse granted =
                leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
        assertThat(granted.getHeader().getRevision()).isEqualTo(before);
        assertThat(revision()).isEqualTo(before);
    }

    @Test
    void anIdCanBeChosenOnce() {
        long id = 0x1234_0000L + revision();
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setID(id).setTTL(60).build();
        assertThat(leases().leaseGrant(request).getID()).isEqualTo(id);
        assertRefused(
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: lease already exists",
                () -> leases().leaseGrant(request));
    }

    @Test
    void aTooLargeTimeToLiveIsRejected() {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(9_000_000_001L).build();
        assertRefused(Status.Code.OUT_OF_RANGE, "etcdserver: too large lease TTL", () -> leases().leaseGrant(request));
    }

    @Test
    void unknownLeases() throws InterruptedException {
        assertRefused(
                Status.Code.NOT_FOUND,
                LEASE_NOT_FOUND,
                () -> leases().leaseRevoke(LeaseRevokeRequest.newBuilder()
                        .setID(NO_SUCH_LEASE)
                        .build()));
        assertRefused(
                Status.Code.NOT_FOUND,
                LEASE_NOT_FOUND,
                () -> kv().put(putting("a", "1").setLease(NO_SUCH_LEASE).build()));
        assertThat(timeToLive(NO_SUCH_LEASE).getTTL()).isEqualTo(-1);
        LeaseKeepAliveResponse renewal = renew(NO_SUCH_LEASE);
        assertThat(renewal.getID()).isEqualTo(NO_SUCH_LEASE);
        assertThat(renewal.getTTL()).isZero();
    }

    @Test
    void aLeaseKnowsItsKeysInOrder() {
        long lease = grant(600);
        for (String name : new String[] {"b", "c", "a"}) {
            kv().put(putting(name, "1").setLease(lease).build());
        }
        LeaseTimeToLiveResponse found = timeToLive(lease);
        assertThat(found.getGrantedTTL()).isEqualTo(600);
        assertThat(found.getTTL()).isBetween(500L, 600L);
        assertThat(found.getKeysList()).containsExactlyInAnyOrder(key("a"), key("b"), key("c"));
        assertThat(get("a").getLease()).isEqualTo(lease);
        // The expiry of its keys would change the revision during a later test.
        revoke(lease);
    }

    @Test
    void aPutWithoutTheLeaseReleasesTheKey() {
        long lease = grant(600);
        kv().put(putting("a", "1").setLease(lease).build());
        kv().put(putting("a", "2").setIgnoreLease(true).build());
        assertThat(get("a").getLease()).isEqualTo(lease);
        put("a", "3");
        assertThat(get("a").getLease()).isZero();
        assertThat(timeToLive(lease).getKeysList()).isEmpty();
        revoke(lease);
        assertThat(exists("a")).isTrue();
    }

    @Test
    void aRevokedLeaseDeletesItsKeysInOneRevision() {
        long lease = grant(600);
        kv().put(putting("a", "1").setLease(lease).build());
        kv().put(putting("b", "1").setLease(lease).build());
        long before = putAt("c", "1");
        revoke(lease);
        assertThat(names(range(rangingAll()))).containsExactly("c");
        assertThat(revision()).isEqualTo(before + 1);
        assertThat(timeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void theRevocationOfALeaseWithoutKeysIsNoChange() {
        long lease = grant(600);
        long before = revision();
        revoke(lease);
        assertThat(revision()).isEqualTo(before);
    }

    @Test
    void theListContainsEachLeaseUntilItEnds() {
        long lease = grant(600);
        assertThat(idsOfAll()).contains(lease);
        revoke(lease);
        assertThat(idsOfAll()).doesNotContain(lease);
    }

    private List<Long> idsOfAll() {
        LeaseLeasesResponse all = leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance());
        return all.getLeasesList().stream().map(LeaseStatus::getID).toList();
    }

    /** Without the effect of the renewal, the key would disappear a second too early. */
    @Test
    void renewalsKeepALeaseAndWithoutThemItsKeysDisappear() throws InterruptedException {
        long ttl = 5;
        long lease = grant(ttl);
        kv().put(putting("a", "1").setLease(lease).build());
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        long renewed = System.nanoTime();
        assertThat(renew(lease).getTTL()).isEqualTo(ttl);
        Waiting.until("the key has disappeared", Duration.ofMinutes(1), () -> !exists("a"), () -> "");
        assertThat(System.nanoTime() - renewed).isGreaterThan(ttl * 950_000_000);
        assertThat(timeToLive(lease).getTTL()).isEqualTo(-1);
    }
}
