package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs only the seeds in which another program fills disks. {@code NoFailure} reports each node that stops. */
@Tag("long")
class FullDiskSimulationTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodesWaitForSpace(boolean onHosts) {
        LongFunction<FaultPlan> plans = onHosts ? FaultPlan::onHosts : FaultPlan::of;
        List<SimReport> reports = LongStream.iterate(Long.getLong("sim.from", 1), seed -> seed + 1)
                .filter(seed -> plans.apply(seed).has(Fault.FULL_DISK))
                .limit(Long.getLong("sim.count", Seeds.count(300)))
                .mapToObj(seed -> Simulation.run(seed, plans.apply(seed), LocalNodeProcess::start))
                .toList();
        long waiting = reports.stream()
                .filter(report -> report.stats().count(Deed.WAITED_FOR_SPACE) > 0)
                .count();
        System.out.println("full disks: nodes have waited in " + waiting + " of " + reports.size() + " runs");
        assertThat(reports.stream().filter(report -> !report.ok()).map(each -> each.seed() + ": " + each.violation()))
                .isEmpty();
        assertThat(waiting).isPositive();
    }
}
