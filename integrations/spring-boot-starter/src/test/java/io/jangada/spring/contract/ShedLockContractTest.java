package io.jangada.spring.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.SharedMap;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * The promises of {@code docs/library/spring-boot.md} for ShedLock. The tests share one application, and use different
 * names.
 */
@Timeout(180)
@ResourceLock("ClockProvider")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ShedLockContractTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(200);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    private final ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
            .properties(
                    "spring.main.banner-mode=off",
                    "jangada-coordination.alone=true",
                    "jangada-coordination.request-timeout=1m",
                    "jangada-coordination.grace-period=0")
            .run();
    private final LockProvider provider = application.getBean(LockProvider.class);

    @AfterEach
    void resetClock() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    @AfterAll
    void close() {
        application.close();
    }

    private static void afterMinutes(int minutes) {
        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofMinutes(minutes)));
    }

    private Optional<SimpleLock> lock(String name, Duration atLeast) {
        return provider.lock(new LockConfiguration(ClockProvider.now(), name, HOUR, atLeast));
    }

    @Test
    void aLockIsAnEntryOfTheMapUntilItsUnlock() {
        SharedMap map = application.getBean(Coordination.class).map("shedlock");
        SimpleLock held = lock("plain", Duration.ZERO).orElseThrow();
        assertThat(lock("plain", Duration.ZERO)).isEmpty();
        assertThat(map.entries()).containsKey("plain");
        held.unlock();
        lock("plain", Duration.ZERO).orElseThrow().unlock();
    }

    private void awaitEnd(String name, Instant earliest) throws InterruptedException {
        Optional<SimpleLock> next = lock(name, Duration.ZERO);
        for (; next.isEmpty(); next = lock(name, Duration.ZERO)) {
            Thread.sleep(5);
        }
        assertThat(Instant.now()).isAfter(earliest.minusMillis(2)); // Clocks are read in whole milliseconds.
    }

    @Test
    void lockAtLeastForOutlastsTheUnlock() throws InterruptedException {
        Instant end = ClockProvider.now().plus(SHORT);
        lock("least", SHORT).orElseThrow().unlock();
        awaitEnd("least", end);
    }

    @Test
    void lockAtMostForEndsALockAndALateUnlockChangesNothing() throws InterruptedException {
        Instant end = ClockProvider.now().plus(SHORT);
        SimpleLock late = lock("most", Duration.ZERO).orElseThrow();
        // On a busy machine, the short lock can end before it is returned.
        Optional<SimpleLock> shortened = late.extend(SHORT, Duration.ZERO);
        awaitEnd("most", end);
        shortened.ifPresent(SimpleLock::unlock);
        assertThat(lock("most", Duration.ZERO)).isEmpty();
    }

    @Test
    void aWrongClockOfAnInstanceEndsNoLockEarlyOrLate() throws InterruptedException {
        afterMinutes(-120);
        SimpleLock held = lock("slow", Duration.ZERO).orElseThrow();
        afterMinutes(120);
        assertThat(lock("slow", Duration.ZERO)).isEmpty();
        held.unlock();

        Instant end = Instant.now().plus(SHORT);
        lock("fast", SHORT).orElseThrow().unlock();
        resetClock();
        awaitEnd("fast", end);
    }
}
