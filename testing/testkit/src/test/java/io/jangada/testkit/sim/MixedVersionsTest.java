package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Simulations in which some nodes have the number of the last release. */
class MixedVersionsTest {
    /** The check "Compatibility" fails a run if the transport gets another message than a base message. */
    @Test
    void extensionMessagesReachTheirReceiversAndAreNamedInTheTrace() {
        List<String> missing =
                new ArrayList<>(List.of("RemovalQuery", "RemovalReport", "FoundingQuery", "FoundingReport"));
        for (long seed = 1; seed <= 1_000 && !missing.isEmpty(); seed++) {
            if (FaultPlan.of(seed).has(Activity.MIXED_VERSIONS)) {
                SimReport report = Simulation.runWithTrace(seed, LocalNodeProcess::start);
                assertThat(report.ok()).as("seed %d", seed).isTrue();
                missing.removeIf(type -> report.trace().stream().anyMatch(line -> line.contains("> " + type)));
            }
        }
        assertThat(missing).isEmpty();
    }
}
