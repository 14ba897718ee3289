package io.jangada.labs.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.labs.LabMode;
import io.jangada.labs.LabRun;
import io.jangada.labs.trace.LabTrace;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the example to which {@code testing/labs/README.md} refers. */
class MinorityScenarioTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void itPasses(long seed) {
        LabRun run = LabRun.of(MinorityScenario.scenario(), LabMode.VIRTUAL, seed, LabTrace.NONE);
        assertThat(run.failure()).isEmpty();
        assertThat(run.outcome().agreements()).isEqualTo(1);
    }
}
