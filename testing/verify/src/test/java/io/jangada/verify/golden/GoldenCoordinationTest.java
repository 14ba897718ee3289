package io.jangada.verify.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.CampaignResponse;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.election.LeaderKey;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.election.LeaderResponse;
import io.jangada.etcd.election.ProclaimRequest;
import io.jangada.etcd.election.ResignRequest;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.LockResponse;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.verify.process.Waiting;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Golden answers of the Lock and Election services. */
final class GoldenCoordinationTest extends GoldenKvAnswers {
    private static final long LIMIT_SECONDS = 60;

    GoldenCoordinationTest(Target target, GoldenTargets targets) {
        super(targets.shared(target));
    }

    private long grant() {
        return LeaseGrpc.newBlockingStub(members().nextChannel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
    }

    private void revoke(long lease) {
        assertThat(LeaseGrpc.newBlockingStub(members().nextChannel())
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build())
                        .hasHeader())
                .isTrue();
    }

    private ListenableFuture<LockResponse> lock(long lease) {
        return LockGrpc.newFutureStub(members().nextChannel())
                .lock(LockRequest.newBuilder()
                        .setName(key("lock"))
                        .setLease(lease)
                        .build());
    }

    private void unlock(ByteString key) {
        assertThat(LockGrpc.newBlockingStub(members().nextChannel())
                        .unlock(UnlockRequest.newBuilder().setKey(key).build())
                        .hasHeader())
                .isTrue();
    }

    private static <T> T await(ListenableFuture<T> future) throws Exception {
        return future.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void theKeyOfALockContainsItsNameAndLease() throws Exception {
        long lease = grant();
        ByteString key = await(lock(lease)).getKey();
        assertThat(key).isEqualTo(key("lock/" + Long.toHexString(lease)));
        assertThat(get("lock/" + Long.toHexString(lease)).getLease()).isEqualTo(lease);
        assertThat(await(lock(lease)).getKey())
                .as("the same lease locks again at once")
                .isEqualTo(key);
        unlock(key);
        assertThat(exists("lock/" + Long.toHexString(lease))).isFalse();
        unlock(key);
    }

    @Test
    void aLockPassesToTheNextWaiterWhenItIsReleasedOrItsLeaseEnds() throws Exception {
        long first = grant();
        long second = grant();
        long third = grant();
        ByteString key = await(lock(first)).getKey();
        ListenableFuture<LockResponse> waiting = lock(second);
        Waiting.until(
                "the key of the second lease",
                Duration.ofSeconds(LIMIT_SECONDS),
                () -> exists("lock/" + Long.toHexString(second)),
                waiting::toString);
        ListenableFuture<LockResponse> last = lock(third);
        assertThat(waiting.isDone()).isFalse();
        unlock(key);
        assertThat(await(waiting).getKey()).isEqualTo(key("lock/" + Long.toHexString(second)));
        assertThat(last.isDone()).isFalse();
        revoke(second);
        assertThat(await(last).getKey()).isEqualTo(key("lock/" + Long.toHexString(third)));
        revoke(third);
    }

    @Test
    void aLockNeedsALease() {
        LockRequest request = LockRequest.newBuilder()
                .setName(key("lock"))
                .setLease(NO_SUCH_LEASE)
                .build();
        // The code is NotFound, or Unknown from etcd 3.4.
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(
                        () -> LockGrpc.newBlockingStub(members().nextChannel()).lock(request))
                .withMessageEndingWith(": " + LEASE_NOT_FOUND);
    }

    private ElectionGrpc.ElectionBlockingStub elections() {
        return ElectionGrpc.newBlockingStub(members().nextChannel());
    }

    private ListenableFuture<CampaignResponse> campaign(long lease, String value) {
        return ElectionGrpc.newFutureStub(members().nextChannel())
                .campaign(CampaignRequest.newBuilder()
                        .setName(key("election"))
                        .setLease(lease)
                        .setValue(utf8(value))
                        .build());
    }

    private LeaderRequest election() {
        return LeaderRequest.newBuilder().setName(key("election")).build();
    }

    private void resign(LeaderKey leader) {
        assertThat(elections()
                        .resign(ResignRequest.newBuilder().setLeader(leader).build())
                        .hasHeader())
                .isTrue();
    }

    @Test
    void anElectionWithoutCandidatesHasNoLeader() {
        assertRefused(
                Status.Code.UNKNOWN, "election: no leader", () -> elections().leader(election()));
    }

    @Test
    void aLeaderProclaimsValuesAndResigns() throws Exception {
        long lease = grant();
        LeaderKey leader = await(campaign(lease, "one")).getLeader();
        assertThat(leader.getName()).isEqualTo(key("election"));
        assertThat(leader.getKey()).isEqualTo(key("election/" + Long.toHexString(lease)));
        assertThat(leader.getLease()).isEqualTo(lease);
        assertThat(elections().leader(election()).getKv().getCreateRevision()).isEqualTo(leader.getRev());
        assertThat(elections()
                        .proclaim(ProclaimRequest.newBuilder()
                                .setLeader(leader)
                                .setValue(utf8("two"))
                                .build())
                        .hasHeader())
                .isTrue();
        assertThat(elections().leader(election()).getKv().getValue()).isEqualTo(utf8("two"));
        resign(leader);
        assertRefused(
                Status.Code.UNKNOWN, "election: no leader", () -> elections().leader(election()));
        assertRefused(
                Status.Code.UNKNOWN,
                "election: not leader",
                () -> elections()
                        .proclaim(ProclaimRequest.newBuilder()
                                .setLeader(leader)
                                .setValue(utf8("three"))
                                .build()));
    }

    @Test
    void observersSeeEachLeader() throws Exception {
        Received<LeaderResponse> observed = new Received<>();
        Context.CancellableContext call = Context.current().withCancellation();
        call.run(() -> ElectionGrpc.newStub(members().nextChannel()).observe(election(), observed));
        LeaderKey first = await(campaign(grant(), "one")).getLeader();
        assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("one"));
        ListenableFuture<CampaignResponse> second = campaign(grant(), "two");
        resign(first);
        LeaderKey next = await(second).getLeader();
        assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("two"));
        resign(next);
        call.cancel(null);
    }
}
