package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that failed logins slow down only the user and the address that they concern. */
class LoginLimitTest {
    private final AtomicLong now = new AtomicLong();
    private final ClientBudget budget = new ClientBudget(64 << 20);
    private final LoginLimit limit = new LoginLimit(now::get, budget);

    private static TextDigest source(String user, String address) {
        return new LoginConnection(address).sourceOf(user);
    }

    private void fail(int times) {
        for (int i = 0; i < times; i++) {
            limit.record(source("u", "a"), false);
        }
    }

    private void pass(long seconds) {
        now.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void thePauseGrowsWithEachFailure() {
        fail(9);
        assertThat(limit.permits(source("u", "a"))).isTrue();
        fail(1);
        assertThat(limit.permits(source("u", "a"))).isFalse();
        pass(1);
        assertThat(limit.permits(source("u", "a"))).isTrue();
        fail(1);
        pass(1);
        assertThat(limit.permits(source("u", "a"))).isFalse();
        fail(1_000);
        pass(59);
        assertThat(limit.permits(source("u", "a"))).isFalse();
        pass(1);
        assertThat(limit.permits(source("u", "a"))).isTrue();
    }

    @Test
    void otherUsersAndAddressesAreNotAffected() {
        fail(100);
        assertThat(limit.permits(source("u", "b"))).isTrue();
        assertThat(limit.permits(source("v", "a"))).isTrue();
    }

    @Test
    void aSuccessOrTenMinutesClearTheFailures() {
        fail(100);
        limit.record(source("u", "a"), true);
        assertThat(limit.permits(source("u", "a"))).isTrue();
        fail(100);
        pass(601);
        assertThat(limit.permits(source("u", "a"))).isTrue();
        fail(9);
        assertThat(limit.permits(source("u", "a"))).isTrue();
    }

    @Test
    void recordsAreChargedAndBounded() {
        fail(100);
        assertThat(budget.usedBytes(Use.LASTING)).isBetween(1L, 200L);
        limit.record(source("u", "a"), true);
        assertThat(budget.usedBytes(Use.LASTING)).isZero();
        for (int i = 0; i < 20_000; i++) {
            limit.record(source("u" + i, "a"), false);
        }
        assertThat(budget.usedBytes(Use.LASTING)).isBetween(100_000L, 512L << 10);
    }
}
