package io.jangada.coordination.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.coordination.ClaimInfo;
import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationExtension;
import io.jangada.coordination.FencedLock;
import io.jangada.coordination.LockLostException;
import io.jangada.coordination.SharedSemaphore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/coordination/README.md}. */
@Timeout(180)
final class LocksContractTest {
    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    private final Coordination first = group.instance("first");
    private final Coordination second = group.instance("second");

    /** Takes a free lock, which the test keeps. */
    private static FencedLock take(Coordination instance, String name) throws InterruptedException {
        FencedLock lock = instance.lock(name);
        assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
        return lock;
    }

    @Test
    void aLossEndsAllLocksAndPermitsOfAnInstanceAndNotifiesTheirHolders() throws Exception {
        FencedLock lock = take(first, "orders");
        long token = lock.token();
        SharedSemaphore.Permit permit = first.semaphore("exports", 1).acquire(1);
        CountDownLatch notified = new CountDownLatch(2);
        lock.onLost(notified::countDown);
        permit.onLost(notified::countDown);
        group.loseLocks(first);
        notified.await();
        assertThat(permit.isHeld()).isFalse();
        assertThatThrownBy(lock::token).isInstanceOf(LockLostException.class);
        assertThat(take(second, "orders").token()).isGreaterThan(token);
        assertThat(second.semaphore("exports", 1).tryAcquire(1, Duration.ofMinutes(1)))
                .isPresent();
    }

    @Test
    void aDisconnectedInstanceGetsNoLockAndSaysWhyUntilItIsReconnected() throws Exception {
        group.cutOff(first);
        assertThat(first.status().connected()).isFalse();
        assertThat(first.status().problem()).isNotBlank();
        assertThat(first.lock("orders").tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
        group.reconnect(first);
        take(first, "orders");
        assertThat(first.status().connected()).isTrue();
    }

    @Test
    void aTimeoutWithdrawsTheRequest() throws Exception {
        FencedLock held = take(first, "orders");
        assertThat(second.lock("orders").tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
        held.unlock();
        assertThat(take(group.instance("third"), "orders").isHeldByCurrentThread())
                .isTrue();
    }

    @Test
    void aThreadThatEndsKeepsItsLockAndTheClaimsNameIt() throws Exception {
        Thread holder = new Thread(first.lock("orders")::lock, "importer");
        holder.start();
        holder.join();
        assertThat(second.lock("orders").tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(second.claims(""))
                .filteredOn(ClaimInfo::holds)
                .singleElement()
                .satisfies(claim -> {
                    assertThat(claim.instance()).isEqualTo("first");
                    assertThat(claim.thread()).isEqualTo("importer");
                    assertThat(claim.resource()).contains("orders");
                });
    }

    @Test
    void anotherThreadCanReleaseAPermit() throws Exception {
        SharedSemaphore.Permit permit = first.semaphore("exports", 2).acquire(2);
        assertThat(second.semaphore("exports", 2).tryAcquire(1, Duration.ofMillis(20)))
                .isEmpty();
        CompletableFuture.runAsync(permit::close).get();
        assertThat(second.semaphore("exports", 2).tryAcquire(2, Duration.ofMinutes(1)))
                .isPresent();
    }

    @Test
    void aTokenIsAtLeastTheTimeInMicroseconds() throws Exception {
        long minuteAgo = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis() - 60_000);
        try (Coordination alone = Coordination.builder()
                .alone()
                .timeToLive(Duration.ofHours(1))
                .gracePeriod(Duration.ZERO)
                .start()) {
            FencedLock lock = take(alone, "orders");
            assertThat(lock.token()).isGreaterThan(minuteAgo);
            lock.unlock();
        }
    }
}
