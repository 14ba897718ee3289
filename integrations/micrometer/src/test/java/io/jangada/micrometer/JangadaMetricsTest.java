package io.jangada.micrometer;

import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The meters show the work of a group of two nodes. */
@Timeout(120)
class JangadaMetricsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();

    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private final List<RaftNode<Long>> nodes;

    JangadaMetricsTest() throws IOException {
        nodes = List.of(start(1), start(2));
    }

    private RaftNode<Long> start(int id) throws IOException {
        return rig.start(rig.member(id, 2, (index, term, command) -> index));
    }

    private double gauge(String name) {
        return registry.get(name).gauge().value();
    }

    // [bind
    static JangadaMetrics bind(RaftNode<?> node, MeterRegistry registry) {
        JangadaMetrics metrics = new JangadaMetrics(node, Tags.of("group", "orders"));
        metrics.bindTo(registry);
        return metrics;
    }
    // bind]

    @Test
    void theMetersCountCommands() throws Exception {
        RaftNode<Long> node = StableLeader.await(nodes);
        JangadaMetrics metrics = bind(node, registry);
        long last = 0;
        for (int i = 0; i < 10; i++) {
            last = get(node.propose(new byte[100]));
        }
        assertThat(registry.get("jangada.commands.batch").summary().totalAmount())
                .isEqualTo(10);
        for (String stage :
                List.of("commands.queue", "commands.replication", "commands.duration", "log.sync", "apply")) {
            assertThat(registry.get("jangada." + stage).timer().count())
                    .as(stage)
                    .isBetween(1L, 12L);
        }
        assertThat(registry.get("jangada.log.bytes").summary().totalAmount()).isGreaterThan(1_000);
        assertThat(registry.get("jangada.messages")
                        .tag("type", "AppendResponse")
                        .timer()
                        .count())
                .isGreaterThanOrEqualTo(9);
        assertThat(gauge("jangada.leader")).isEqualTo(1);
        assertThat(gauge("jangada.members")).isEqualTo(2);
        assertThat(gauge("jangada.log.applied")).isEqualTo((double) last);
        assertThat(registry.getMeters())
                .extracting(Meter::getId)
                .allMatch(id -> id.getName().startsWith("jangada.") && "orders".equals(id.getTag("group")));
        metrics.close();
        assertThat(registry.getMeters()).isEmpty();
        assertThat(get(node.propose(new byte[1]))).isPositive();
    }

    @Test
    void theLeaderHasGaugesForTheOtherMember() throws Exception {
        RaftNode<Long> node = StableLeader.await(nodes);
        CompletableFuture<Meter> added = new CompletableFuture<>();
        registry.config().onMeterAdded(meter -> {
            if (meter.getId().getName().equals("jangada.member.unheard")) {
                added.complete(meter);
            }
        });
        new JangadaMetrics(node).bindTo(registry);
        String other = node == nodes.get(0) ? "2" : "1";
        assertThat(get(added).getId().getTag("member")).isEqualTo(other);
        // The registry reports a meter before a search can find it.
        assertThat(((Gauge) get(added)).value()).isBetween(0.0, 30.0);
    }

    @Test
    void theTrafficHasCounters() {
        NodeMeters meters = new NodeMeters(nodes.get(0), new TaggedRegistry(registry, Tags.empty()));
        meters.trafficMeasured(1, 2, 3, 4_000_000_000L);
        assertThat(List.of("sent", "received", "dropped", "decoding"))
                .map(name ->
                        registry.get("jangada.net." + name).functionCounter().count())
                .containsExactly(1.0, 2.0, 3.0, 4.0);
        meters.remove();
    }

    @Test
    void syncsHaveAHistogram() {
        new NodeMeters(nodes.get(0), new TaggedRegistry(registry, Tags.empty())).entriesWritten(1, 1, 1, 3_000_000);

        assertThat(registry.get("jangada.log.sync").timer().takeSnapshot().histogramCounts())
                .contains(new CountAtBucket(2e6, 0), new CountAtBucket(4e6, 1));
    }

    @Test
    void theGaugesOfAFormerMemberAreRemoved() {
        NodeMeters meters = new NodeMeters(nodes.get(0), new TaggedRegistry(registry, Tags.empty()));
        meters.memberMeasured(2, 0, 0);
        meters.memberMeasured(3, 0, 0);

        meters.queuesMeasured(0, 1, 0, 1);

        assertThat(Search.in(registry).tagKeys("member").meters())
                .map(meter -> meter.getId().getTag("member"))
                .containsExactly("2", "2", "2");
    }

    /** The code between the marks in this file is on the page. */
    @Test
    void thePageShowsThisCode() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/jangada/micrometer/JangadaMetricsTest.java"));
        Matcher code = Pattern.compile("// \\[bind\\n(.*?)\\n *// bind]", Pattern.DOTALL)
                .matcher(source);
        assertThat(code.find()).isTrue();
        assertThat(Files.readString(Path.of("../../docs/library/observing.md")))
                .containsIgnoringWhitespaces(code.group(1));
    }
}
