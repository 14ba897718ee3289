package io.jangada.micrometer.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.RaftNode;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.micrometer.HostMetrics;
import io.jangada.micrometer.JangadaMetrics;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The names, types and tags of the meters in {@code docs/library/observing.md}, on which dashboards depend. */
@Timeout(180)
final class MetersContractTest {
    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private final MeterRegistry registry = new SimpleMeterRegistry();

    /** Asserts that each name, without {@code jangada.}, has a meter of this type. */
    private void assertMeters(Meter.Type type, String names) {
        assertThat(registry.getMeters())
                .filteredOn(meter -> meter.getId().getType() == type)
                .extracting(meter -> meter.getId().getName())
                .containsAll(
                        Stream.of(names.split("\\s+")).map("jangada."::concat).toList());
    }

    private double gauge(String name) {
        return registry.get("jangada." + name).gauge().value();
    }

    @Test
    void aNodeHasTheseMeters() throws Exception {
        RaftNode<Long> node = rig.start(Jangada.<Long>builder((index, term, command) -> index)
                .self(1, "127.0.0.1:0")
                .inMemory()
                .requestTimeout(MINUTE));
        try (JangadaMetrics metrics = new JangadaMetrics(node)) {
            metrics.bindTo(registry);
            long index = node.propose(new byte[1]).get();
            node.read(() -> 1).get();
            assertThatThrownBy(node.takeSnapshot()::get).hasCauseInstanceOf(SnapshotFailedException.class);
            until(() -> gauge("ready") == 1 && gauge("log.committed") >= index && gauge("log.applied") >= index);
            until(() -> registry.get("jangada.snapshot.failed")
                            .meter()
                            .measure()
                            .iterator()
                            .next()
                            .getValue()
                    == 1);
            until(() -> registry.find("jangada.net.sent").meter() != null);

            assertMeters(Meter.Type.DISTRIBUTION_SUMMARY, "commands.batch log.batch log.bytes apply.batch");
            assertMeters(Meter.Type.TIMER, """
                    commands.queue commands.replication commands.duration log.write log.sync apply loop leaderless
                    snapshot.taken snapshot.restored""");
            assertMeters(Meter.Type.COUNTER, "reads net.sent net.received net.dropped net.decoding snapshot.failed");
            assertMeters(Meter.Type.GAUGE, """
                    log.age queue.commands queue.unapplied queue.fill running ready leader leader.contact term members
                    log.first log.last log.committed log.applied log.snapshot snapshot.overdue snapshot.received""");
            assertThat(registry.get("jangada.log.sync").timer().takeSnapshot().histogramCounts())
                    .isNotEmpty();
            assertThat(registry.find("jangada.diverged").meters()).isEmpty();
            assertThat(List.of(gauge("running"), gauge("leader"), gauge("members")))
                    .containsOnly(1.0);
            assertThat(gauge("term")).isEqualTo((double) node.status().raft().term());
            assertThat(gauge("queue.fill")).isBetween(0.0, 1.0);

            node.close();
            until(() -> gauge("running") == 0 && gauge("ready") == 0);
        }
    }

    private Jangada<Long> member(long id) {
        return rig.<Long>node(id, (index, term, command) -> index).timing(StableLeader.PATIENT);
    }

    @Test
    void metersOfMembersRolesAndMessagesHaveTags() throws Exception {

        try (RaftNode<Long> first = member(1).start();
                RaftNode<Long> second = member(2).join().start();
                JangadaMetrics metrics = new JangadaMetrics(second)) {
            metrics.bindTo(registry);
            MembershipStep add = new MembershipStep.AddVoter(NodeId.of(2), rig.info(2));
            first.barrier(MINUTE).get();
            first.changeMembership(MembershipChange.of(add), MINUTE).get();
            first.transferLeadership(NodeId.of(2), MINUTE).get();
            for (String name : List.of("missing", "unheard", "snapshot")) {
                until(() -> registry.find("jangada.member." + name)
                                .tag("member", "1")
                                .gauge()
                        != null);
            }
            until(() -> Stream.ofNullable(registry.find("jangada.roles")
                            .tag("role", "candidate")
                            .meter())
                    .anyMatch(meter -> meter.measure().iterator().next().getValue() >= 1));
            assertMeters(Meter.Type.COUNTER, "roles");
            assertThat(registry.find("jangada.messages").tagKeys("type").timers())
                    .isNotEmpty();
        }
    }

    @Test
    void aHostHasTheseMeters() throws Exception {
        try (RaftHost host = rig.host(1).start();
                HostMetrics metrics = new HostMetrics(host::status)) {
            metrics.bindTo(registry);
            assertMeters(Meter.Type.GAUGE, """
                    host.groups.running host.groups.failed host.groups.diverged host.groups.leading
                    host.groups.leaderless host.groups.idle host.memory.used host.memory.limit host.log.size""");
            assertMeters(Meter.Type.COUNTER, """
                    host.memory.rejected host.memory.dropped host.net.sent host.net.received host.net.dropped
                    host.log.syncs host.log.written""");
        }
    }
}
