package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationExtension;
import java.time.Clock;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contract of a {@code LockProvider}. The clock of ShedLock is moved, so no test waits for a time. */
@Timeout(120)
final class ShedLockAdapterTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    private final Coordination instance = group.instance("first");
    private final LockProvider first = new ShedLockAdapter(instance);
    private final LockProvider second = new ShedLockAdapter(group.instance("second"));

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
}
