package io.jangada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SteadyClockTest {
    private long source = 1_000;

    @Test
    void aLongPauseOfTheProcessHardlyCounts() {
        SteadyClock clock = new SteadyClock(() -> source);
        assertThat(clock.nanoTime()).isEqualTo(1_000);
        source += 10;
        clock.tick();
        assertThat(clock.nanoTime()).isEqualTo(1_010);
        source += 5_000_000_000L;
        long during = clock.nanoTime();
        assertThat(during).isEqualTo(1_010 + SteadyClock.MAX_TICK_NANOS);
        clock.tick();
        assertThat(clock.nanoTime()).isEqualTo(during);
        source += 10;
        assertThat(clock.nanoTime()).isEqualTo(during + 10);
    }
}
