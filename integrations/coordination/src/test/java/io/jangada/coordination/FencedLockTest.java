package io.jangada.coordination;

import static io.jangada.coordination.Eventually.hold;
import static io.jangada.coordination.Eventually.onThread;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class FencedLockTest {
    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    private final Coordination first = group.instance("first");
    private final Coordination second = group.instance("second");

    @Test
    void oneThreadHoldsTheLockUntilItsLastUnlock() throws Exception {
        FencedLock lock = first.lock("orders");
        hold(lock);
        long token = lock.token();
        assertThat(first.lock("orders").tryLock()).isTrue();
        assertThat(lock.token()).isEqualTo(token).isPositive();
        assertThat(onThread("other", lock::tryLock).get()).isFalse();
        assertThatThrownBy(onThread("other", lock::token)::join)
                .cause()
                .isExactlyInstanceOf(IllegalMonitorStateException.class);
        lock.unlock();
        assertThat(second.lock("orders").tryLock(0, TimeUnit.SECONDS)).isFalse();
        lock.unlock();
        assertThatThrownBy(lock::unlock)
                .isExactlyInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("lock/orders");
        assertThat(first.claims("")).isEmpty();
        assertThat(second.lock("orders").tryLock()).isTrue();
        assertThat(second.lock("orders").token()).isGreaterThan(token);
    }

    @Test
    void theLastUnlockLeavesNoHoldInMemory() {
        hold(first.lock("orders"));
        hold(first.lock("orders"));
        first.lock("orders").unlock();
        first.lock("orders").unlock();
        assertThatThrownBy(first.lock("orders")::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
        assertThat(first.instance.holds).isEmpty();
    }

    @Test
    void waitersGetTheLockInTheOrderOfTheList() throws Exception {
        hold(first.lock("a"));
        List<String> order = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Long>> tokens = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            FencedLock lock = (i % 2 == 0 ? second : first).lock("a");
            tokens.add(onThread("t" + i, () -> {
                hold(lock);
                order.add(Thread.currentThread().getName());
                long token = lock.token();
                lock.unlock();
                return token;
            }));
            Eventually.claims(first, i + 2);
        }
        List<ClaimInfo> claims = second.claims("lock/a");
        assertThat(claims.get(0).token()).isEqualTo(first.lock("a").token());
        assertThat(claims.get(1)).isEqualTo(new ClaimInfo("lock/a", "second", "t0", 1, 0));
        assertThat(second.claims("lock/b")).isEmpty();
        assertThat(second.status().waiting()).isEqualTo(3);
        first.lock("a").unlock();
        assertThat(tokens.stream().map(CompletableFuture::join)).isSorted().doesNotHaveDuplicates();
        assertThat(order).containsExactly("t0", "t1", "t2", "t3", "t4", "t5");
    }

    @Test
    void aTimeoutAndAnInterruptLeaveNoClaim() throws Exception {
        hold(first.lock("a"));
        assertThat(second.lock("a").tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<?> waiter = onThread("waiter", () -> {
            thread.complete(Thread.currentThread());
            second.lock("a").lockInterruptibly();
            return "locked";
        });
        until(() -> first.claims("").stream().anyMatch(claim -> claim.thread().equals("waiter")));
        thread.get().interrupt();
        assertThatThrownBy(waiter::join).hasCauseInstanceOf(InterruptedException.class);
        for (int i = 0; i < 1_000; i++) {
            // The release comes before the answer, so the group grants the lock to a thread that has left.
            second.instance.client.release(second.instance.start("lock/free" + i, 1, 1, true));
        }
        // The instance handles its calls in order, so it has counted all claims after this one.
        second.counter("c").get();
        until(() -> second.status().waiting() == 0 && second.status().holding() == 0);
        assertThat(first.claims("")).extracting(ClaimInfo::instance).containsExactly("first");
    }

    @Test
    void lockAndUnlockKeepAnInterrupt() {
        Thread.currentThread().interrupt();
        hold(first.lock("a"));
        first.lock("a").unlock();
        assertThatThrownBy(first.lock("a")::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThat(first.claims("")).isEmpty();
    }

    @Test
    void aLostLockIsReportedUntilEachHoldHasEnded() throws Exception {
        FencedLock lock = first.lock("a");
        hold(lock);
        hold(lock);
        long token = lock.token();
        CountDownLatch told = new CountDownLatch(2);
        lock.onLost(told::countDown);
        group.loseLocks(first);
        lock.onLost(told::countDown);
        told.await();
        assertThat(first.status().losses()).isOne();
        for (Runnable call : List.<Runnable>of(lock::token, lock::lock, lock::tryLock, lock::unlock, lock::unlock)) {
            assertThatThrownBy(call::run).isInstanceOf(LockLostException.class);
        }
        hold(lock);
        assertThat(lock.token()).isGreaterThan(token);
    }

    @Test
    void aWaiterOutlastsTheLeaseOfItsInstance() throws Exception {
        hold(first.lock("a"));
        CompletableFuture<Boolean> waiter =
                onThread("waiter", () -> second.lock("a").tryLock(1, TimeUnit.DAYS));
        Eventually.claims(first, 2);
        group.cutOff(second);
        assertThat(second.status().connected()).isFalse();
        assertThatThrownBy(second.counter("a")::get).isInstanceOf(RaftException.class);
        assertThat(second.lock("free").tryLock()).isFalse();
        assertThatThrownBy(() -> second.map("a").owned().put("k", "v")).hasMessageContaining("cut off");
        first.lock("a").unlock();
        assertThat(first.claims("")).isEmpty();
        group.reconnect(second);
        assertThat(second.lock("free").tryLock()).isTrue();
        assertThat(waiter.get()).isTrue();
    }

    @Test
    void aCloseFreesTheLocksAndEndsTheWaits() throws Exception {
        hold(first.lock("a"));
        hold(second.lock("b"));
        CompletableFuture<Boolean> waiter =
                onThread("waiter", () -> second.lock("a").tryLock(1, TimeUnit.DAYS));
        Eventually.claims(first, 3);
        second.close();
        assertThatThrownBy(waiter::join)
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(second.lock("b")::unlock).isInstanceOf(LockLostException.class);
        hold(first.lock("b"));
        for (Runnable call : List.<Runnable>of(
                second.lock("c")::lock,
                second.counter("c")::get,
                () -> second.map("c").owned().put("k", "v"),
                () -> second.map("c").listen((key, value) -> {}),
                () -> second.runOnOne("c", token -> {}))) {
            assertThatThrownBy(call::run)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("closed");
        }
    }

    @Test
    void moreThreadsThanRequestsInProgressExcludeEachOther() {
        int[] count = new int[1];
        List<CompletableFuture<Integer>> threads = IntStream.range(0, 600)
                .mapToObj(i -> onThread("t" + i, () -> {
                    FencedLock lock = first.lock("a");
                    hold(lock);
                    try {
                        int before = count[0];
                        first.counter("c").get();
                        count[0] = before + 1;
                        return before;
                    } finally {
                        lock.unlock();
                    }
                }))
                .toList();
        assertThat(threads.stream().map(CompletableFuture::join).distinct()).hasSize(600);
    }

    @Test
    void aSemaphoreIsFairAndHasOneSize() throws Exception {
        SharedSemaphore.Permit two = first.semaphore("s", 3).acquire(2);
        CompletableFuture<SharedSemaphore.Permit> all =
                onThread("all", () -> second.semaphore("s", 3).acquire(3));
        Eventually.claims(first, 2);
        assertThat(first.semaphore("s", 3).tryAcquire(1, Duration.ZERO)).isEmpty();
        assertThatThrownBy(() -> first.semaphore("s", 4).acquire(1)).hasMessageContaining("in use with 3 permits");
        assertThatThrownBy(() -> first.semaphore("s", 3).acquire(4)).isInstanceOf(IllegalArgumentException.class);
        two.close();
        two.close();
        assertThat(two.isHeld()).isFalse();
        assertThat(all.get().isHeld()).isTrue();
        CountDownLatch told = new CountDownLatch(1);
        all.get().onLost(told::countDown);
        group.loseLocks(second);
        told.await();
        assertThat(first.semaphore("s", 4).tryAcquire(4, Duration.ZERO)).isPresent();
    }

    @Test
    void aThreadThatHasSeenItsLossLocksAgainWithoutAnUnlock() {
        FencedLock lock = first.lock("a");
        hold(lock);
        hold(lock);
        long token = lock.token();
        group.loseLocks(first);
        assertThat(lock.isHeldByCurrentThread()).isFalse();
        hold(lock);
        assertThat(lock.token()).isGreaterThan(token);
        lock.unlock();
        assertThat(first.claims("")).isEmpty();
    }

    @Test
    void aTimeBelowTheRoundTripGetsFreePermits() throws Exception {
        for (int i = 0; i < 20; i++) {
            assertThat(first.lock("a" + i).tryLock(1, TimeUnit.NANOSECONDS)).isTrue();
            assertThat(second.lock("a" + i).tryLock(1, TimeUnit.NANOSECONDS)).isFalse();
            assertThat(first.semaphore("s", 20).tryAcquire(1, Duration.ofNanos(1)))
                    .isPresent();
        }
    }

    @Test
    void aCloseWaitsForTheHoldersAndAdmitsOnlyTheirNestedLocks() throws Exception {
        hold(first.lock("a"));
        SharedSemaphore.Permit permit =
                onThread("ended", () -> first.semaphore("s", 1).acquire(1)).get();
        CompletableFuture<?> waiter = onThread("waiter", () -> first.lock("a").tryLock(1, TimeUnit.DAYS));
        Eventually.claims(second, 3);
        CompletableFuture<?> closed = onThread("close", Executors.callable(() -> first.close()));
        assertThatThrownBy(waiter::join).hasMessageContaining("closed");

        assertThatThrownBy(onThread("late", first.lock("b")::tryLock)::join).hasMessageContaining("closed");
        assertThat(second.lock("a").tryLock()).isFalse();
        hold(first.lock("nested"));
        first.lock("nested").unlock();
        first.lock("a").unlock();
        assertThat(second.semaphore("s", 1).tryAcquire(1, Duration.ofMillis(100)))
                .isEmpty();
        permit.close();
        closed.get();
        assertThat(first.status().losses()).isZero();
    }
}
