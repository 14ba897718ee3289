package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseStatus;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.kv.model.Lease;
import io.jangada.server.api.LeaseRenewals.Renewal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the Lease service as a client sees it. */
class LeaseServiceTest {
    private final TestPort port = new TestPort();

    private final LeaseGrpc.LeaseBlockingStub leases = port.client().build(LeaseGrpc.LeaseBlockingStub.class);
    private final KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);
    private final Received<LeaseKeepAliveResponse> renewed = new Received<>();
    private final StreamObserver<LeaseKeepAliveRequest> renewals =
            port.client().build(LeaseGrpc.LeaseStub.class).leaseKeepAlive(renewed);

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void aGrantReturnsTheIdAndTheTimeToLive() {
        LeaseGrantResponse chosen = grant(7, 30);
        assertThat(chosen.getID()).isEqualTo(7);
        assertThat(chosen.getTTL()).isEqualTo(30);
        assertThat(chosen.getHeader().getRevision()).isEqualTo(1);
        LeaseGrantResponse random = grant(0, 30);
        assertThat(random.getID()).isPositive();
        assertThat(grant(0, 30).getID()).isNotEqualTo(random.getID());
    }

    /** A lease must outlast an election, in which its owner cannot renew it. */
    @Test
    void shortTimesToLiveAreRaised() {
        long least = grant(0, 1).getTTL();
        assertThat(least).isPositive();
        assertThat(grant(0, -5).getTTL()).isEqualTo(least);
        assertThat(grant(0, least + 1).getTTL()).isEqualTo(least + 1);
    }

    @Test
    void invalidGrantsAreRejected() {
        grant(7, 30);
        assertError(() -> grant(7, 30), "FAILED_PRECONDITION etcdserver: lease already exists");
        assertError(() -> grant(8, 9_000_000_001L), "OUT_OF_RANGE etcdserver: too large lease TTL");
        assertThat(grant(8, 9_000_000_000L).getTTL()).isEqualTo(9_000_000_000L);
    }

    @Test
    void aRevocationDeletesTheKeysOfTheLease() {
        grant(7, 3_000);
        put("b", 7);
        put("a", 7);
        put("c", 0);
        LeaseTimeToLiveResponse before = timeToLive(7);
        assertThat(before.getGrantedTTL()).isEqualTo(3_000);
        assertThat(before.getTTL()).isBetween(2_000L, 3_000L);
        assertThat(before.getKeysList().stream().map(ByteString::toStringUtf8)).containsExactly("a", "b");
        assertThat(revoke(7)).isEqualTo(5);
        assertThat(kv.range(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("a"))
                                .setRangeEnd(ByteString.copyFromUtf8("z"))
                                .build())
                        .getCount())
                .isEqualTo(1);
        assertError(() -> revoke(7), "NOT_FOUND etcdserver: requested lease not found");
        LeaseTimeToLiveResponse after = timeToLive(7);
        assertThat(after.getID()).isEqualTo(7);
        assertThat(after.getTTL()).isEqualTo(-1);
        assertThat(after.getKeysList()).isEmpty();
    }

    @Test
    void allLeasesAreListed() {
        assertThat(leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList())
                .isEmpty();
        grant(9, 30);
        grant(7, 30);
        assertThat(leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                        .map(LeaseStatus::getID))
                .containsExactly(7L, 9L);
    }

    @Test
    void renewalsReturnTheTimeToLiveOrZeroForUnknownLeases() throws InterruptedException {
        grant(7, 30);
        renew(7);
        LeaseKeepAliveResponse known = renewed.next();
        assertThat(known.getID()).isEqualTo(7);
        assertThat(known.getTTL()).isEqualTo(30);
        renew(8);
        LeaseKeepAliveResponse unknown = renewed.next();
        assertThat(unknown.getID()).isEqualTo(8);
        assertThat(unknown.getTTL()).isZero();
        renewals.onCompleted();
        assertThat(renewed.end()).isEqualTo("completed");
    }

    @Test
    void renewalsThatArriveTogetherShareACommand() throws Exception {
        for (int id = 1; id <= 50; id++) {
            grant(id, 30);
        }
        LeaseRenewals batching = newRenewals();
        int before = port.node().calls();
        List<CompletableFuture<Renewal>> outcomes = new ArrayList<>();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            // On the timer's own thread, no timeout can come in between.
            timer.submit(() -> {
                        for (int id = 1; id <= 50; id++) {
                            outcomes.add(batching.renew(id, timer));
                        }
                    })
                    .get();
            assertThat(outcomes.stream().map(outcome -> outcome.join().ttlSeconds()))
                    .containsOnly(30L);
        } finally {
            timer.shutdownNow();
        }
        assertThat(port.node().calls() - before).isEqualTo(1);
    }

    private LeaseRenewals newRenewals() {
        return new LeaseRenewals(port.backend().writes(), Duration.ofSeconds(60));
    }

    @Test
    void severalCommandsAreInFlightButNotOneForEachRenewal() throws Exception {
        grant(1, 30);
        LeaseRenewals batching = newRenewals();
        int before = port.node().calls();
        // No timer fires, so only free capacity starts a command.
        ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                return super.schedule(task, delay, TimeUnit.DAYS);
            }

            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
                return schedule(task, first, unit);
            }
        };
        try {
            for (int id = 1; id <= 10; id++) {
                port.node().hangNext();
                batching.renew(id, timer);
                timer.submit(() -> {}).get();
            }
            assertThat(port.node().calls() - before)
                    .isEqualTo(LeaseRenewals.MAX_COMMANDS)
                    .isGreaterThan(1);
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void aFailedRenewalEndsTheStreamWithTheCause() throws InterruptedException {
        port.node().failNext(new NodeClosedException("closed"));
        renew(7);
        assertThat(renewed.end()).isEqualTo("UNAVAILABLE etcdserver: server stopped");
    }

    @Test
    void aRenewalOutlastsOverloadAndAChangeOfTheLeader() throws InterruptedException {
        grant(7, 30);
        port.node().lagBehind(10_000);
        port.node().failNext(new OverloadedException("full"));
        port.node().failNext(new OutcomeUnknownException("the leader has failed"));
        renew(7);
        assertThat(renewed.next().getTTL()).isEqualTo(30);
    }

    @Test
    void aRenewalDoesNotWaitUntilThePreviousOneIsApplied() throws InterruptedException {
        grant(8, 30);
        int before = port.node().calls();
        port.node().hangNext();
        renew(7);
        // Renewals that arrive together would share the command that hangs.
        FrameClient.await(() -> port.node().calls() > before);
        renew(8);
        assertThat(renewed.next().getID()).isEqualTo(8);
    }

    /** The member never applies the first command, so only a repetition can renew the lease. */
    @Test
    void aRenewalIsRepeatedWhileItsOwnerWaits() {
        grant(7, 30);
        Lease granted = port.store().leases().find(7);
        port.node().hangNext();
        renew(7);
        FrameClient.await(() -> !Objects.equals(port.store().leases().find(7), granted));
        assertThat(port.store().leases().find(7)).isNotNull();
    }

    @Test
    void aRenewalThatIsNeverAppliedTimesOut() throws InterruptedException {
        try (TestPort hasty = new TestPort(Duration.ofMillis(100))) {
            hasty.node().hangNext();
            Received<LeaseKeepAliveResponse> responses = new Received<>();
            hasty.client()
                    .build(LeaseGrpc.LeaseStub.class)
                    .leaseKeepAlive(responses)
                    .onNext(LeaseKeepAliveRequest.newBuilder().setID(7).build());
            assertThat(responses.end()).isEqualTo("UNAVAILABLE etcdserver: request timed out");
        }
    }

    private LeaseGrantResponse grant(long id, long ttl) {
        return leases.leaseGrant(
                LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    /** Returns the revision after the revocation. */
    private long revoke(long id) {
        return leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build())
                .getHeader()
                .getRevision();
    }

    private LeaseTimeToLiveResponse timeToLive(long id) {
        return leases.leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
    }

    private void renew(long id) {
        renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }

    private void put(String key, long lease) {
        kv.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setLease(lease)
                .build());
    }

    private static void assertError(ThrowingCallable call, String expected) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode() + " "
                                        + failure.getStatus().getDescription())
                                .isEqualTo(expected));
    }
}
