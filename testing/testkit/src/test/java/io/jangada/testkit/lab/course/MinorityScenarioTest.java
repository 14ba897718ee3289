package io.jangada.testkit.lab.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testkit.lab.LabMode;
import io.jangada.testkit.lab.LabRun;
import io.jangada.testkit.lab.trace.Trace;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the example to which {@code docs/labs/README.md} refers. */
class MinorityScenarioTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void itPasses(long seed) {
        LabRun run = LabRun.of(MinorityScenario.scenario(), LabMode.VIRTUAL, seed, Trace.NONE);
        assertThat(run.failure()).isEmpty();
        assertThat(run.outcome().agreements()).isEqualTo(1);
    }
}
