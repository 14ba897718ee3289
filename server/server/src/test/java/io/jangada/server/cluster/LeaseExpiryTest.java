package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Clock;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.server.TestMember;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the revocation of expired leases with a clock that the test moves. */
class LeaseExpiryTest {
    private static final NodeId SELF = NodeId.of(1);

    private long nanos;
    private boolean memoryIsShort;
    private final KeyValueStore store = KeyValueStore.open(new MemoryEngine(), () -> nanos);
    private final FakeNode<KvResponse> node = new FakeNode<>(SELF, store);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final LeaseExpiry expiry = new LeaseExpiry(
            node,
            store.leases(),
            TestMember.writesOf(node, store, Clock.SYSTEM),
            timer,
            Timing.ofMillis(50, 500, 1_000),
            () -> memoryIsShort);

    @BeforeEach
    void grant() {
        node.propose(KvCommands.encode(new LeaseGrantRequest(7, 10))).join();
    }

    @AfterEach
    void close() {
        timer.shutdownNow();
        store.close();
    }

    @Test
    void anExpiredLeaseIsRevoked() {
        pass(9);
        assertThat(store.leases().ids()).containsExactly(7L);
        pass(2);
        assertThat(store.leases().ids()).isEmpty();
    }

    @Test
    void aRenewedLeaseIsKept() {
        pass(9);
        node.propose(KvCommands.encode(new LeaseRenewRequest(List.of(7L)))).join();
        pass(9);
        assertThat(store.leases().ids()).containsExactly(7L);
    }

    @Test
    void onlyTheLeaderRevokesLeases() {
        node.lead(NodeId.of(2), 4);
        pass(20);
        assertThat(store.leases().ids()).containsExactly(7L);
        // The owner could not renew its lease without a leader, so it gets three seconds.
        node.lead(SELF, 5);
        pass(2);
        assertThat(store.leases().ids()).containsExactly(7L);
        pass(2);
        assertThat(store.leases().ids()).isEmpty();
    }

    @Test
    void aFailedRevocationIsRepeated() {
        pass(9);
        // After an overload, the request itself would be repeated, at a real time.
        node.failNext(new IllegalStateException("the revocation fails"));
        pass(2);
        assertThat(store.leases().ids()).containsExactly(7L);
        pass(4);
        assertThat(store.leases().ids()).isEmpty();
    }

    @Test
    void theTimeWithoutALeaderDoesNotCount() {
        pass(2);
        node.lead(NodeId.NONE, 3);
        pass(60);
        node.lead(SELF, 4);
        assertEndsAfter(7);
    }

    @Test
    void theTimeOfALongCommandOrAStalledDiskDoesNotCount() {
        pass(2);
        node.holdBack(1);
        for (int i = 0; i < 60; i++) {
            pass(1);
            assertThat(store.leases().remainingSeconds(7)).isGreaterThanOrEqualTo(6);
        }
        node.holdBack(0);
        assertEndsAfter(7);
    }

    @Test
    void theOwnerGetsThreeSecondsAfterAPauseOfTheProcess() {
        pass(9);
        nanos += 60_000_000_000L;
        assertEndsAfter(4);
    }

    @Test
    void aLeaderRevokesNothingUntilAMajorityConfirmsIt() {
        pass(9);
        List<LeaseRevokeRequest> proposed = new ArrayList<>();
        LeaseTimekeeper expired = new LeaseTimekeeper(node, store.leases(), Timing.ofMillis(1, 10, 20));
        node.hangNext();
        for (int i = 0; i < 4; i++) {
            nanos += 500_000_000;
            expired.check(proposed::add);
        }
        assertThat(store.leases().remainingSeconds(7)).isZero();
        assertThat(proposed).isEmpty();
        for (int i = 0; i < 4; i++) {
            nanos += 500_000_000;
            expired.check(proposed::add);
        }
        assertThat(proposed).hasSize(1);
    }

    @Test
    void aFullBudgetDelaysTheEndByALimitedTime() {
        memoryIsShort = true;
        assertEndsAfter(10 + 12);
    }

    @Test
    void aLeaseEndsUnderRepeatedElections() {
        for (int term = 4; term < 4 + 12; term++) {
            node.lead(SELF, term);
            pass(2);
        }
        assertThat(store.leases().ids()).isEmpty();
    }

    /** Each entry is applied two seconds after it was appended, and the commands of clients are rejected. */
    @Test
    void aLeaseEndsUnderConstantOverload() {
        node.lagBehind(10_000);
        node.holdBack(1);
        for (int i = 0; i < 25; i++) {
            node.propose(KvCommands.encode(new LeaseRenewRequest(List.of(8L)))).join();
            pass(2);
        }
        assertThat(store.leases().ids()).isEmpty();
    }

    private void assertEndsAfter(int seconds) {
        pass(seconds - 1);
        assertThat(store.leases().ids()).containsExactly(7L);
        pass(2);
        assertThat(store.leases().ids()).isEmpty();
    }

    /** Moves the clock and checks the leases each half second. */
    private void pass(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            nanos += 500_000_000;
            expiry.check();
        }
    }
}
