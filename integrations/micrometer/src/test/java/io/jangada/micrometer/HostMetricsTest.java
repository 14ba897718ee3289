package io.jangada.micrometer;

import static io.jangada.rig.Outcomes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.rig.RealRig;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The meters of a host count its groups, and the manual lists them. */
@Timeout(120)
class HostMetricsTest {
    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private final MeterRegistry registry = new SimpleMeterRegistry();

    private double gauge(String name) {
        return registry.get("jangada.host." + name).gauge().value();
    }

    @Test
    void countsTheGroupsByTheirState() throws Exception {
        try (RaftHost host = rig.host(1).memoryLimit(64 << 20).start();
                HostMetrics metrics = new HostMetrics(host::status)) {
            metrics.bindTo(registry);
            host.group(new GroupId(1), (index, term, command) -> index)
                    .start()
                    .propose(new byte[1], Duration.ofMinutes(1))
                    .join();
            host.group(new GroupId(2), (index, term, command) -> index).join().start();
            RaftNode<Long> broken = host.<Long>group(new GroupId(3), (index, term, command) -> {
                        throw new IllegalStateException("a bug");
                    })
                    .start();

            broken.propose(new byte[1], Duration.ofMinutes(1))
                    .handle((result, failure) -> failure)
                    .join();
            await(broken, status -> status.health() == NodeStatus.Health.FAILED);

            assertThat(gauge("groups.running")).isEqualTo(2);
            assertThat(gauge("groups.leading")).isEqualTo(1);
            assertThat(gauge("groups.leaderless")).isEqualTo(1);
            assertThat(gauge("groups.failed")).isEqualTo(1);
            assertThat(gauge("memory.limit")).isEqualTo(64 << 20);
            assertThat(gauge("memory.used")).isPositive();
            assertThat(gauge("log.size")).isPositive();
            assertThat(registry.get("jangada.host.log.syncs").functionCounter().count())
                    .isPositive();

            String page = Files.readString(Path.of("../../docs/library/observing.md"));
            for (Meter meter : registry.getMeters()) {
                String name = meter.getId().getName();
                int dot = name.lastIndexOf('.');
                assertThat(page.lines())
                        .as(name)
                        .anyMatch(line -> line.startsWith("| `" + name.substring(0, dot))
                                && line.contains(name.substring(dot) + "`"));
            }
        }
        assertThat(registry.getMeters()).isEmpty();
    }
}
