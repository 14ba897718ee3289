package io.jangada.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogAgeTest {
    @Test
    void theAgeFollowsCompaction() {
        LogAge age = new LogAge();
        for (int time = 1; time <= 1_000; time++) {
            age.record(1, 10L * time, time);
        }
        assertThat(age.nanos(1_000)).isEqualTo(999);

        age.record(6_000, 10_000, 1_000);
        assertThat(age.nanos(1_000)).isBetween(390L, 400L);

        age.record(10_001, 10_000, 1_001);
        assertThat(age.nanos(2_000)).isZero();
    }
}
