package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopLagTest {
    private static final long SECONDS = 1_000_000_000;

    private final LoopLag lag = new LoopLag(0);

    @Test
    void loopsWithALongQueueRunUntilTheQueueIsHopeless() {
        lag.turnEnded();
        assertThat(lag.loopsRun(10 * SECONDS)).isTrue();

        lag.turnEnded();
        assertThat(lag.loopsRun(20 * SECONDS)).isFalse();
    }

    @Test
    void theDelayOfTicksIsLimited() {
        assertThat(lag.tickDelayNanos(0, SECONDS)).isEqualTo(4 * SECONDS);
        assertThat(lag.tickDelayNanos(0, 3_600 * SECONDS)).isEqualTo(60 * SECONDS);
        assertThat(lag.tickDelayNanos(3_600 * SECONDS, 0)).isEqualTo(60 * SECONDS);
    }

    @Test
    void aHostTakesNoLeadershipsUntilItsLagHasEnded() {
        long nextNanos = lag.probe(5 * SECONDS);
        assertThat(lag.isTooSlowToLead()).isTrue();

        lag.probe(nextNanos);
        assertThat(lag.isTooSlowToLead()).isFalse();
    }
}
