package io.jangada.kv.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Lease;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.RestoreState;
import io.jangada.seeds.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests when leases expire, with a simulated clock. */
class LeaseTimesTest {
    private static final long SECOND = 1_000_000_000L;

    private final AtomicLong clock = new AtomicLong(-5 * SECOND);
    private final LeaseTimes times = new LeaseTimes(clock::get);

    /** Lets time pass while the process runs. */
    private void pass(long nanos) {
        long end = clock.get() + nanos;
        while (clock.get() < end) {
            clock.set(Math.min(end, clock.get() + SECOND / 2));
            times.tick();
        }
    }

    private List<LeaseRevokeRequest> expired() {
        return times.expired(1_000);
    }

    @Test
    void aLeaseExpiresAfterItsTimeSinceTheLastRenewal() {
        times.changed(new Lease(1, 5, 10));
        pass(5 * SECOND - 1);
        assertThat(expired()).isEmpty();
        times.changed(new Lease(1, 5, 11));
        assertThat(times.remainingSeconds(1)).isEqualTo(5);
        pass(5 * SECOND - 1);
        assertThat(expired()).isEmpty();
        assertThat(times.remainingSeconds(1)).isZero();
        pass(1);
        assertThat(expired()).containsExactly(new LeaseRevokeRequest(1, 11));
        assertThat(times.remainingSeconds(1)).isZero();
    }

    @Test
    void aLostProposalIsRepeatedAfterThreeSecondsUntilTheLeaseIsRevoked() {
        times.changed(new Lease(1, 5, 10));
        pass(5 * SECOND);
        assertThat(expired()).hasSize(1);
        pass(3 * SECOND - 1);
        assertThat(expired()).isEmpty();
        pass(1);
        assertThat(expired()).containsExactly(new LeaseRevokeRequest(1, 10));
        times.changed(new Lease(1, 0, 0));
        pass(10 * SECOND);
        assertThat(expired()).isEmpty();
        assertThat(times.remainingSeconds(1)).isEqualTo(-1);
        assertThat(times.ids()).isEmpty();
    }

    @Test
    void aRenewalAfterTheProposalStartsTheTimeAgain() {
        times.changed(new Lease(1, 5, 10));
        pass(5 * SECOND);
        assertThat(expired()).hasSize(1);
        times.changed(new Lease(1, 5, 12));
        pass(5 * SECOND - 1);
        assertThat(expired()).isEmpty();
        pass(1);
        assertThat(expired()).containsExactly(new LeaseRevokeRequest(1, 12));
    }

    @Test
    void aPauseOfTheProcessCountsAsOneSecond() {
        times.changed(new Lease(1, 5, 10));
        clock.addAndGet(100 * SECOND);
        assertThat(expired()).isEmpty();
        assertThat(times.remainingSeconds(1)).isEqualTo(4);
        pass(4 * SECOND);
        assertThat(expired()).hasSize(1);
    }

    @Test
    void noLeaseExpiresWhileExpiriesArePostponed() {
        times.changed(new Lease(1, 5, 10));
        pass(10 * SECOND);
        times.postpone(2 * SECOND);
        times.postpone(SECOND);
        pass(2 * SECOND - 1);
        assertThat(expired()).isEmpty();
        pass(1);
        assertThat(expired()).hasSize(1);
    }

    @Test
    void anIdThatIsGrantedAgainInOneBatchHasItsNewTime() {
        times.changed(new Lease(1, 500, 10));
        times.changed(new Lease(1, 5, 12));
        pass(5 * SECOND);
        assertThat(expired()).containsExactly(new LeaseRevokeRequest(1, 12));
    }

    @Test
    void aNewStateGivesEachLeaseItsWholeTime() {
        times.changed(new Lease(1, 5, 10));
        times.changed(new Lease(2, 5, 11));
        pass(4 * SECOND);
        times.reset(List.of(new Lease(2, 5, 11), new Lease(3, 1, 12)), RestoreState.NONE);
        assertThat(times.ids()).containsExactly(2L, 3L);
        pass(5 * SECOND - 1);
        assertThat(expired()).containsExactly(new LeaseRevokeRequest(3, 12));
        pass(1);
        assertThat(expired()).containsExactly(new LeaseRevokeRequest(2, 11));
    }

    @Test
    void theLimitLeavesTheOthersForTheNextCall() {
        for (long id = 1; id <= 10; id++) {
            times.changed(new Lease(id, 1, id));
        }
        pass(SECOND);
        assertThat(times.expired(4)).hasSize(4);
        assertThat(times.expired(4)).hasSize(4);
        assertThat(times.expired(4)).hasSize(2);
    }

    /** Owners renew a lease about three times in its time to live. */
    @Test
    void aRenewalCausesNoWork() {
        int leases = 100_000;
        for (long id = 1; id <= leases; id++) {
            times.changed(new Lease(id, 60, id));
        }
        for (int round = 1; round <= 6; round++) {
            pass(20 * SECOND);
            for (long id = 1; id <= leases; id++) {
                times.changed(new Lease(id, 60, id + (long) round * leases));
            }
            assertThat(expired()).isEmpty();
        }
        // Within 120 seconds, each lease moves in the queue at most once each 40 seconds.
        assertThat(times.queueChanges()).isLessThanOrEqualTo(4L * leases);
    }

    @Test
    void revokedLeasesLeaveTheQueue() {
        for (long id = 1; id <= 1_000; id++) {
            times.changed(new Lease(id, 9_000_000_000L, id));
            times.changed(new Lease(id, 0, 0));
        }
        assertThat(times.queueLength()).isZero();
    }

    @Test
    void randomChangesNeverExpireALeaseEarly() {
        for (int seed = 0; seed < Seeds.count(200); seed++) {
            Random random = new Random(seed);
            Map<Long, Long> ends = new HashMap<>();
            times.reset(List.of(), RestoreState.NONE);
            for (long index = 1; index < 300; index++) {
                long id = random.nextInt(10);
                if (random.nextInt(8) == 0) {
                    times.changed(new Lease(id, 0, 0));
                    ends.remove(id);
                } else if (random.nextInt(2) == 0) {
                    long ttl = 3 + id;
                    times.changed(new Lease(id, ttl, index));
                    ends.put(id, clock.get() + ttl * SECOND);
                }
                pass(random.nextInt(2) * (long) random.nextInt((int) SECOND));
                for (LeaseRevokeRequest revoke : expired()) {
                    assertThat(ends.get(revoke.id())).as("seed %d", seed).isLessThanOrEqualTo(clock.get());
                }
            }
            pass(20 * SECOND);
            assertThat(expired().stream().map(LeaseRevokeRequest::id))
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrderElementsOf(ends.keySet());
        }
    }

    @Test
    void aShortLeaseCountsForADayAndALongOneUntilItsEnd() {
        times.changed(new Lease(1, 200, 10));
        times.changed(new Lease(2, 900, 11));
        times.changed(new Lease(2, 900, 12));
        times.changed(new Lease(1, 0, 0));
        assertThat(times.longestHeldSeconds()).isEqualTo(900);
        times.changed(new Lease(2, 0, 0));
        pass(86_000 * SECOND);
        times.changed(new Lease(3, 10, 13));
        assertThat(times.longestHeldSeconds()).isEqualTo(200);
        pass(401 * SECOND);
        assertThat(times.longestHeldSeconds()).isEqualTo(10);
    }
}
