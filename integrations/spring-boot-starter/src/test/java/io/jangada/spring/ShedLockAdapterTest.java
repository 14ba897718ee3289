package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationExtension;
import io.jangada.rig.Outcomes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The contract of a {@code LockProvider}. The clock of ShedLock is the time of the group, and tests move it. */
@Timeout(120)
@ResourceLock("ClockProvider")
final class ShedLockAdapterTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    private final Coordination instance = group.instance("first");
    private final ShedLockAdapter first = new ShedLockAdapter(instance, ClockProvider::now, HOUR);
    private final LockProvider second = new ShedLockAdapter(group.instance("second"), ClockProvider::now, HOUR);

    @AfterEach
    void resetClock() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    private static void afterMinutes(int minutes) {
        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofMinutes(minutes)));
    }

    private static LockConfiguration job(String name, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), name, HOUR, atLeast);
    }

    @Test
    void aLockThatABackupLacksGetsNoSecondHolder(@TempDir Path folder) throws IOException {
        Path backup = folder.resolve("backup");
        try (Coordination old = Coordination.builder().alone().start()) {
            RaftNode<?> node = old.node().orElseThrow();
            old.counter("any").addAndGet(1);
            node.backup(backup);
            ShedLockAdapter provider = providerOf(old);
            assertThat(provider.lock(job("a", Duration.ZERO))).isPresent();
            try (InputStream in = Files.newInputStream(backup)) {
                Files.delete(node.rollBack(in, Duration.ofMinutes(1)));
            }
            assertThat(provider.lock(job("a", Duration.ZERO))).isEmpty();
            Duration atMost = Duration.ofSeconds(1);
            Outcomes.until(() -> provider.lock(new LockConfiguration(ClockProvider.now(), "b", atMost, Duration.ZERO))
                    .isPresent());
            assertThat(CoordinationAutoConfiguration.health(old, provider)
                            .details()
                            .get("skippedUntil"))
                    .asString()
                    .startsWith("{a=");
            old.endWait();
            assertThat(provider.lock(job("a", Duration.ZERO))).isPresent();
            assertThat(CoordinationAutoConfiguration.health(old, provider).details())
                    .doesNotContainKey("skippedUntil");
        }
    }

    private static ShedLockAdapter providerOf(Coordination coordination) {
        return new ShedLockAdapter(coordination, coordination::now, HOUR);
    }

    @Test
    void aLockExcludesAllOthersUntilItsUnlockAndThenLeavesNothing() {
        SimpleLock lock = first.lock(job("a", Duration.ZERO)).orElseThrow();
        assertThat(first.lock(job("a", Duration.ZERO))).isEmpty();
        assertThat(second.lock(job("a", Duration.ZERO))).isEmpty();
        second.lock(job("b", Duration.ZERO)).orElseThrow().unlock();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
        second.lock(job("a", Duration.ZERO)).orElseThrow().unlock();
        assertThat(instance.map("shedlock").entries()).isEmpty();
    }

    @Test
    void lockAtLeastForOutlastsTheHolder() {
        first.lock(job("a", Duration.ofMinutes(30))).orElseThrow().unlock();
        instance.close();
        assertThat(second.lock(job("a", Duration.ZERO))).isEmpty();
        afterMinutes(31);
        assertThat(second.lock(job("a", Duration.ZERO))).isPresent();
    }

    @Test
    void lockAtMostForEndsTheLockAndALateUnlockChangesNothing() {
        SimpleLock late = first.lock(job("a", Duration.ZERO)).orElseThrow();
        group.loseLocks(instance);
        assertThat(second.lock(job("a", Duration.ZERO))).isEmpty();
        afterMinutes(61);
        assertThat(second.lock(job("a", Duration.ZERO))).isPresent();
        late.unlock();
        assertThat(first.lock(job("a", Duration.ZERO))).isEmpty();
    }

    @Test
    void onlyALockThatHasNotEndedIsExtended() {
        SimpleLock longer = first.lock(job("a", Duration.ZERO))
                .orElseThrow()
                .extend(HOUR.multipliedBy(2), Duration.ZERO)
                .orElseThrow();
        afterMinutes(90);
        assertThat(second.lock(job("a", Duration.ZERO))).isEmpty();
        afterMinutes(121);
        assertThat(longer.extend(HOUR, Duration.ZERO)).isEmpty();
    }

    @Test
    void aLockThatEndsBeforeItsGrantIsNotReturned() {
        LockConfiguration early = job("a", Duration.ZERO);
        afterMinutes(61);
        assertThat(first.lock(early)).isEmpty();
    }

    @Test
    void aFailedUnlockIsRepeated() throws Exception {
        SimpleLock lock = first.lock(job("a", Duration.ZERO)).orElseThrow();
        group.cutOff(instance);
        lock.unlock();
        assertThat(second.lock(job("a", Duration.ZERO))).isEmpty();
        group.reconnect(instance);
        while (second.lock(job("a", Duration.ZERO)).isEmpty()) {
            Thread.sleep(5);
        }
    }

    @Test
    void anAttemptWithAnUnknownOutcomeLeavesNoLock() throws Exception {
        try (Coordination slow = Coordination.builder()
                .alone()
                .requestTimeout(Duration.ofSeconds(1))
                .start()) {
            Outcomes.until(() -> slow.status().connected());
            LockProvider locks = new ShedLockAdapter(slow, ClockProvider::now, HOUR);
            BlockingQueue<String> changes = new LinkedBlockingQueue<>();
            slow.map("shedlock").listen((key, value) -> changes.add(key + (value == null ? " free" : " taken")));
            SimpleLock held = locks.lock(job("extended", Duration.ZERO)).orElseThrow();
            assertThat(changes.take()).isEqualTo("extended taken");
            CompletableFuture<Boolean> stalled = new CompletableFuture<>();
            CompletableFuture<Boolean> proceed = new CompletableFuture<>();
            slow.node().orElseThrow().read(() -> stalled.complete(true) && proceed.join());
            stalled.join();
            try {
                assertThatThrownBy(() -> locks.lock(job("a", HOUR))).isInstanceOf(OutcomeUnknownException.class);
                assertThatThrownBy(() -> held.extend(HOUR, Duration.ZERO)).isInstanceOf(OutcomeUnknownException.class);
            } finally {
                proceed.complete(true);
            }
            held.unlock();
            assertThat(List.of(changes.take(), changes.take(), changes.take(), changes.take()))
                    .containsExactlyInAnyOrder("a taken", "a free", "extended taken", "extended free");
        }
    }

    @Test
    void aCloseWaitsForTheUnlockAndSkipsFurtherRuns() throws Exception {
        SimpleLock lock = first.lock(job("a", Duration.ZERO)).orElseThrow();
        Thread closing = new Thread(first::close);
        closing.start();
        Outcomes.until(() -> {
            Optional<SimpleLock> further = first.lock(job("b", Duration.ZERO));
            further.ifPresent(SimpleLock::unlock);
            return further.isEmpty();
        });
        Outcomes.until(() -> closing.getState() == Thread.State.TIMED_WAITING);
        lock.extend(HOUR, Duration.ZERO).orElseThrow().unlock();
        closing.join();
    }
}
