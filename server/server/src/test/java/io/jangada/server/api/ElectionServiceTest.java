package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.CampaignResponse;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.election.LeaderKey;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.election.LeaderResponse;
import io.jangada.etcd.election.ProclaimRequest;
import io.jangada.etcd.election.ResignRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the Election service with two candidates and an observer. */
class ElectionServiceTest {
    private static final LeaderRequest JOB =
            LeaderRequest.newBuilder().setName(bytes("job")).build();

    private final TestPort port = new TestPort();
    private final LeaseGrpc.LeaseBlockingStub leases = port.client().build(LeaseGrpc.LeaseBlockingStub.class);
    private final ElectionGrpc.ElectionBlockingStub election =
            port.client().build(ElectionGrpc.ElectionBlockingStub.class);
    private final ElectionGrpc.ElectionFutureStub candidates =
            port.client().responseTimeoutMillis(0).build(ElectionGrpc.ElectionFutureStub.class);
    private final Received<LeaderResponse> observed = new Received<>();

    @BeforeEach
    void observe() {
        for (long id : new long[] {10, 11}) {
            leases.leaseGrant(
                    LeaseGrantRequest.newBuilder().setID(id).setTTL(100).build());
        }
        port.client()
                .responseTimeoutMillis(0)
                .build(ElectionGrpc.ElectionStub.class)
                .observe(JOB, observed);
    }

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void candidatesLeadInTurn() throws Exception {
        assertError(() -> election.leader(JOB), "UNKNOWN election: no leader");
        LeaderKey first = campaign(10, "one").get().getLeader();
        assertThat(first.getName()).isEqualTo(JOB.getName());
        assertThat(first.getKey().toStringUtf8()).isEqualTo("job/a");
        assertThat(first.getLease()).isEqualTo(10);
        assertThat(first.getRev()).isEqualTo(2);
        assertThat(leader()).isEqualTo("one");
        assertThat(newLeader()).isEqualTo("one");
        ListenableFuture<CampaignResponse> second = campaign(11, "two");
        proclaim(first, "one, still");
        assertThat(newLeader()).isEqualTo("one, still");
        assertThat(second).isNotDone();
        resign(first);
        assertThat(second.get().getLeader().getKey().toStringUtf8()).isEqualTo("job/b");
        assertThat(newLeader()).isEqualTo("two");
        assertThat(leader()).isEqualTo("two");
        assertError(() -> proclaim(first, "too late"), "UNKNOWN election: not leader");
        resign(first);
        assertThat(leader()).isEqualTo("two");
    }

    @Test
    void theEndOfALeaseEndsTheLeadership() throws Exception {
        campaign(10, "one").get();
        assertThat(newLeader()).isEqualTo("one");
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(10).build());
        assertError(() -> election.leader(JOB), "UNKNOWN election: no leader");
        campaign(11, "two").get();
        assertThat(newLeader()).isEqualTo("two");
    }

    @Test
    void aRepeatedCampaignChangesTheValue() throws Exception {
        LeaderKey first = campaign(10, "one").get().getLeader();
        assertThat(campaign(10, "changed").get().getLeader()).isEqualTo(first);
        assertThat(leader()).isEqualTo("changed");
    }

    @Test
    void anUnknownLeaseHasTheCodeOfEtcd() {
        assertError(
                () -> election.campaign(
                        CampaignRequest.newBuilder().setLease(999).build()),
                "UNKNOWN etcdserver: requested lease not found");
    }

    @Test
    void theLeaderOfARequestIsRequired() {
        assertError(
                () -> election.proclaim(ProclaimRequest.getDefaultInstance()),
                "UNKNOWN \"leader\" field must be provided");
        assertError(
                () -> election.resign(ResignRequest.getDefaultInstance()), "UNKNOWN \"leader\" field must be provided");
    }

    @Test
    void observersMustContinueElsewhereWhenTheServerStops() throws Exception {
        campaign(10, "one").get();
        assertThat(newLeader()).isEqualTo("one");
        port.stop();
        assertThat(observed.end()).isEqualTo("UNAVAILABLE etcdserver: server stopped");
    }

    private ListenableFuture<CampaignResponse> campaign(long lease, String value) {
        return candidates.campaign(CampaignRequest.newBuilder()
                .setName(JOB.getName())
                .setLease(lease)
                .setValue(bytes(value))
                .build());
    }

    private void proclaim(LeaderKey leader, String value) {
        assertThat(election.proclaim(ProclaimRequest.newBuilder()
                                .setLeader(leader)
                                .setValue(bytes(value))
                                .build())
                        .hasHeader())
                .isTrue();
    }

    private void resign(LeaderKey leader) {
        assertThat(election.resign(ResignRequest.newBuilder().setLeader(leader).build())
                        .hasHeader())
                .isTrue();
    }

    private String leader() {
        return election.leader(JOB).getKv().getValue().toStringUtf8();
    }

    private String newLeader() throws InterruptedException {
        return observed.next().getKv().getValue().toStringUtf8();
    }

    private static void assertError(ThrowingCallable call, String expected) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode() + " "
                                        + failure.getStatus().getDescription())
                                .isEqualTo(expected));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
