package io.jangada.bench.group;

import static io.jangada.bench.group.GroupCounts.sum;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.jangada.bench.measure.Counters;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.Processes;
import java.nio.file.Path;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

/** If a change moves a counter on purpose, put the new value here. The margin is for updates of Java 25. */
@EnabledOnJre(JRE.JAVA_25)
@Tag("process")
final class RequestCountsTest {
    @Test
    void commandsAndReadsKeepTheirCosts(@TempDir Path folder) throws Exception {
        try (Cluster cluster = SteppedHosts.start(20, folder)) {
            MeasuredProcess hosts = cluster.leader();
            Counters counters = new Counters(cluster.processes(), folder);
            Processes.Execution commands = () -> Load.Result.of(hosts.ask("commands 1000"));
            Processes.Execution reads = () -> Load.Result.of(hosts.ask("reads 1000"));
            SoftAssertions each = new SoftAssertions();

            commands.run();
            each.assertThat(counters.allocatedBytes(commands)).isCloseTo(10_690, withinPercentage(3));
            each.assertThat(Double.valueOf(hosts.ask("messages"))).isCloseTo(4.74, withinPercentage(3));
            reads.run();
            each.assertThat(counters.allocatedBytes(reads)).isCloseTo(3_970, withinPercentage(3));
            each.assertThat(Double.valueOf(hosts.ask("messages"))).isCloseTo(4.22, withinPercentage(3));
            each.assertThat(sum(counters.bytecodes(commands))).isCloseTo(134_600, withinPercentage(3));
            each.assertThat(sum(counters.bytecodes(reads))).isCloseTo(46_300, withinPercentage(3));
            each.assertAll();
        }
    }

    /** A table of the shared log has at least 64 rows, so fewer groups would hide their cost. */
    @Test
    void manyGroupsKeepTheirCosts(@TempDir Path folder) throws Exception {
        try (Cluster cluster = SteppedHosts.start(100, folder)) {
            GroupCounts counts = GroupCounts.of(cluster.leader(), new Counters(cluster.processes(), folder), 100);

            SoftAssertions each = new SoftAssertions();
            each.assertThat(counts.slowBytecodes()).isCloseTo(138_900, withinPercentage(3));
            each.assertThat(counts.singleBytecodes()).isCloseTo(240_200, withinPercentage(3));
            each.assertThat(counts.heapBytes()).isCloseTo(21_300, withinPercentage(10));
            each.assertThat(counts.messages()).isCloseTo(101, withinPercentage(3));
            each.assertAll();
        }
    }
}
