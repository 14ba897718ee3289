package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import org.junit.jupiter.api.Test;

class RecentPasswordsTest {
    @Test
    void theNewestThousandAreKeptAndCharged() {
        ClientBudget budget = new ClientBudget(1 << 20);
        RecentPasswords recent = new RecentPasswords(budget);
        recent.add("hash 0", "secret");
        long each = budget.usedBytes(Use.LASTING);
        for (int i = 0; i <= 1_000; i++) {
            recent.add("hash " + i, "secret");
        }
        assertThat(budget.usedBytes(Use.LASTING)).isPositive().isEqualTo(1_000 * each);
        assertThat(recent.contains("hash 0", "secret")).isFalse();
        assertThat(recent.contains("hash 1", "secret")).isTrue();
    }
}
