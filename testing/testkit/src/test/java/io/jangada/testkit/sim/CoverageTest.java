package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.jangada.RaftHost;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requires that the simulator exercises every method of a node and every option of the core. */
class CoverageTest {
    private static final int SEEDS = 1_000;

    @Test
    void theFirstSeedsExerciseEveryMethodAndOption() {
        SimStats stats = new SimStats();
        assumeFalse(Seeds.isSample(), "A sample of the seeds can lack a rare event");
        for (long seed = 1; seed <= SEEDS && !missing(stats.coverage()).isEmpty(); seed++) {
            stats.add(Simulation.run(seed, LocalNodeProcess::start).stats());
        }
        assertThat(missing(stats.coverage()))
                .as(
                        "the methods and options that the first %d seeds do not exercise; draw them in the simulator",
                        SEEDS)
                .isEmpty();
    }

    @Test
    void theFirstSeedsOnHostsHaveEveryEventOfHostsAndEveryKindOfDamage() {
        SimStats stats = new SimStats();
        assumeFalse(Seeds.isSample(), "A sample of the seeds can lack a rare event");
        for (long seed = 1; seed <= SEEDS && !missingOnHosts(stats).isEmpty(); seed++) {
            stats.add(Simulation.run(seed, FaultPlan.onHosts(seed), LocalNodeProcess::start)
                    .stats());
        }
        assertThat(missingOnHosts(stats))
                .as("the events that the first %d seeds on hosts lack", SEEDS)
                .isEmpty();
    }

    private static List<Object> missingOnHosts(SimStats stats) {
        List<Object> missing = new ArrayList<>();
        Stream.of(HostEvent.values()).filter(event -> stats.count(event) == 0).forEach(missing::add);
        Stream.of(Fault.values()).filter(fault -> stats.count(fault) == 0).forEach(missing::add);
        Stream.of(Harm.values()).filter(harm -> stats.count(harm) == 0).forEach(missing::add);
        return missing;
    }

    private static List<String> missing(Coverage coverage) {
        List<String> missing = new ArrayList<>(coverage.missingOptions(RaftConfig.class));
        missing.addAll(coverage.missingMethods(RaftHost.class));
        // The OperatorSimulation of jangada-admin draws it.
        missing.remove("RaftHost.discard(GroupId)");
        // It returns a setting of the ports, which no simulation has.
        missing.remove("RaftHost.protection()");
        missing.addAll(coverage.missingMethods(RaftNode.class));
        // These calls block, so the OperatorSimulation of jangada-admin draws them. HostOperatorsTest requires each.
        missing.removeAll(List.of(
                "RaftNode.openBackup()",
                "RaftNode.backup(Path)",
                "RaftNode.rescueState(Path)",
                "RaftNode.rollBack(InputStream, Duration)"));
        return missing;
    }

    @Test
    void eachOverloadIsMissingUntilItIsCalled() {
        Coverage coverage = new Coverage();
        coverage.called(RaftNode.class, "propose", byte[].class, Duration.class);
        assertThat(coverage.missingMethods(RaftNode.class))
                .contains("RaftNode.propose(byte[])", "RaftNode.propose(byte[], Consumer)", "RaftNode.close()")
                .doesNotContain("RaftNode.propose(byte[], Duration)");
    }

    @Test
    void anOptionIsMissingUntilItHasHadTwoValues() {
        Coverage coverage = new Coverage();
        coverage.configured(RaftConfig.of(NodeId.of(1), Membership.NONE));
        coverage.configured(RaftConfig.of(NodeId.of(2), Membership.NONE));
        coverage.configured(Options.DEFAULT.withLeaseReads(true));
        assertThat(coverage.missingOptions(RaftConfig.class))
                .contains("RaftConfig.freesSpace", "Options.earlyStart", "Limits.maxTailBytes")
                .doesNotContain("RaftConfig.self", "Options.leaseReads");
    }
}
