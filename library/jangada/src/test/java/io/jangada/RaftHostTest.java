package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.RaftException;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.node.WorkerPool;
import io.jangada.ports.TestCertificate;
import io.jangada.rig.RealRig;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Creates, lists and removes groups on hosts with real folders and sockets. */
@Timeout(120)
class RaftHostTest {
    private static final GroupId FIRST = new GroupId(1);
    private static final GroupId SECOND = new GroupId(2);
    private static final byte[] LINE = {'a'};

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private HostBuilder builder() {
        return rig.host(1).listen("127.0.0.1:0");
    }

    private static RaftNode<String> alone(RaftHost host, GroupId group) throws IOException {
        return host.group(group, new Lines()).requestTimeout(MINUTE).start();
    }

    @Test
    void groupsKeepTheirDataUntilTheyAreRemoved() throws IOException {
        RaftHost before = rig.start(builder());
        try (RaftNode<String> node = alone(before, FIRST)) {
            assertThat(node.propose(LINE).join()).isEqualTo("1");
            assertThat(before.node(FIRST)).containsSame(node);
        }
        assertThat(before.node(FIRST)).isEmpty();
        assertThat(alone(before, FIRST).propose(LINE).join()).isEqualTo("2");
        RaftNode<String> second = alone(before, SECOND);
        assertThat(second.propose(LINE).join()).isEqualTo("1");
        assertThat(before.groups()).containsExactly(FIRST, SECOND);

        assertThat(before.remove(SECOND)).isTrue();
        assertThat(before.remove(SECOND)).isFalse();
        assertThat(second.status().health()).isEqualTo(NodeStatus.Health.CLOSED);
        assertThat(rig.path("host1/groups/2")).doesNotExist();
        before.close();

        RaftHost after = rig.start(builder());
        assertThat(after.groups()).containsExactly(FIRST);
        assertThat(alone(after, FIRST).propose(LINE).join()).isEqualTo("3");
        assertThatThrownBy(() -> alone(after, SECOND)).hasMessageContaining("was removed from this host");
        assertThat(alone(after, new GroupId(3)).propose(LINE).join()).isEqualTo("1");
    }

    @Test
    void oneFactoryRestartsAllGroupsEvenIfOneFails() throws IOException {
        RaftHost before = rig.start(builder());
        alone(before, FIRST).propose(LINE).join();
        alone(before, SECOND).propose(LINE).join();
        before.close();
        RaftHost host = rig.start(builder());

        assertThatThrownBy(() -> host.startGroups(group -> {
                    if (group.equals(FIRST)) {
                        throw new IllegalStateException("no machine");
                    }
                    return new Lines();
                }))
                .hasMessageContainingAll("1 of 2 groups: [1]", "no machine");
        assertThat(host.node(SECOND)).isPresent();

        Map<GroupId, RaftNode<String>> started =
                host.startGroups(group -> new Lines(), (group, builder) -> builder.requestTimeout(MINUTE));
        assertThat(started).containsOnlyKeys(FIRST);
        assertThat(started.values())
                .allSatisfy(node -> assertThat(node.propose(LINE).join()).isEqualTo("2"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAParallelStartOpensGroupsOnOtherThreads(boolean parallel) throws IOException {
        try (RaftHost before = builder().start()) {
            alone(before, FIRST).propose(LINE).join();
            alone(before, SECOND).propose(LINE).join();
        }
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Phaser together = new Phaser(parallel ? 2 : 1);

        RaftHost host = rig.start(builder()
                .parallelStart(parallel)
                .stateMachines(
                        group -> {
                            threads.add(Thread.currentThread());
                            together.arriveAndAwaitAdvance();
                            return new Lines();
                        },
                        (group, builder) -> builder.requestTimeout(MINUTE)));

        assertThat(threads.contains(Thread.currentThread())).isEqualTo(!parallel);
        assertThat(List.of(FIRST, SECOND))
                .allMatch(group ->
                        "2".equals(host.node(group).orElseThrow().propose(LINE).join()));
    }

    @Test
    void aDrainedHostLeadsOnlyTheGroupsThatHaveNoOtherVoter() throws IOException {
        for (int id = 1; id <= 2; id++) {
            startMember(rig.start(rig.host(id)), 2, FIRST);
        }
        RaftNode<?> node = rig.latestHost(1).node(FIRST).orElseThrow();
        node.readBarrier().join();
        RaftHost leader = rig.latestHost(node.status().raft().leads() ? 1 : 2);
        alone(leader, SECOND).readBarrier().join();

        assertThat(leader.drain().join()).containsExactly(SECOND);
        assertThat(leader.isDraining()).isTrue();
        leader.resume();
        assertThat(leader.isDraining()).isFalse();

        leader.drain().thenRun(leader::close).join();
        assertThat(leader.drain().join()).isEmpty();
    }

    @Test
    void lostDataIsDetected() throws IOException {
        RaftHost host = rig.start(builder());
        alone(host, FIRST).close();
        host.close();
        Files.move(rig.path("host1/log"), rig.path("moved log"));
        try (RaftHost withoutLog = builder().start()) {
            assertThatThrownBy(() -> alone(withoutLog, FIRST)).hasMessageContaining("deleted or replaced");
        }

        Files.move(rig.path("host1/host"), rig.path("moved"));
        assertThatThrownBy(builder()::start).hasMessageContaining("no folder 'host'");
    }

    @Test
    void mistakesAreRejected() throws IOException {
        RaftHost host = rig.start(builder());
        RaftNode<String> node = alone(host, FIRST);
        Jangada<String> second = host.group(SECOND, new Lines());

        assertThatThrownBy(builder()::start).hasMessageContaining("in use");
        assertThatThrownBy(RaftHost.builder()::start).hasMessageContaining("self(");
        assertThatThrownBy(() -> alone(host, FIRST)).hasMessageContaining("already runs");
        assertThatThrownBy(() -> alone(host, new GroupId(0))).hasMessageContaining("reserved");
        assertThatThrownBy(() -> node.reconfigure(settings -> settings.withTiming(Timing.ofMillis(60, 500, 1_000))))
                .hasMessageContaining("one group");
        assertThatThrownBy(() -> second.directory(rig.path("other"))).hasMessageContaining("RaftHost.builder()");
        assertThatThrownBy(second.snapshotLimits(new SnapshotLimits(0, 64 << 20, 64))::start)
                .hasMessageContaining("HostBuilder.limits");
        assertThatThrownBy(node.read(() -> {
                    host.close();
                    return "";
                })::join)
                .hasStackTraceContaining("cannot be called in a callback");
        assertThat(node.propose(LINE).join()).isEqualTo("1");

        host.close();
        assertThatThrownBy(() -> alone(host, SECOND)).hasMessageContaining("host is closed");
    }

    @Test
    void aBlockedGroupTimesOutAndDoesNotStopOthers() throws IOException {
        RaftHost host = rig.start(builder().threads(new WorkerPool.Sizes(1, 1, 1)));
        RaftNode<String> blocked = host.group(FIRST, new Lines())
                .requestTimeout(Duration.ofMillis(100))
                .start();
        CompletableFuture<String> release = new CompletableFuture<>();
        try {
            assertThatThrownBy(blocked.read(ReadLevel.LOCAL, release::join)::join)
                    .hasCauseInstanceOf(RaftException.class);
            assertThat(alone(host, SECOND).propose(LINE).join()).isEqualTo("1");
        } finally {
            release.complete("");
        }
    }

    @Test
    void groupsOverTlsSurviveTheLossOfAHost() throws IOException {
        TestCertificate authority = TestCertificate.authority("CA");
        Path trusted = Files.writeString(rig.path("ca.crt"), authority.certificatePem());
        for (int id = 1; id <= 3; id++) {
            TestCertificate own = authority.issue("node " + id);
            RaftHost host = rig.start(rig.host(id)
                    .tls(PeerTls.ofFiles(
                            Files.writeString(rig.path(id + ".crt"), own.certificatePem()),
                            Files.writeString(rig.path(id + ".key"), own.keyPem()),
                            trusted)));
            startMember(host, 3, FIRST);
            startMember(host, 3, SECOND);
        }
        RaftNode<?> node = rig.latestHost(1).node(FIRST).orElseThrow();
        long index = node.readBarrier().join();
        // There may be an election at this moment.
        long lost = Math.max(1, node.status().raft().leader().value());
        rig.latestHost(lost).close();
        for (RaftHost host : List.of(rig.latestHost(lost % 3 + 1), rig.latestHost((lost + 1) % 3 + 1))) {
            assertThat(host.node(FIRST).orElseThrow().readBarrier().join()).isGreaterThanOrEqualTo(index);
            assertThat(host.node(SECOND).orElseThrow().readBarrier().join()).isPositive();
        }
    }

    private void startMember(RaftHost host, int size, GroupId group) throws IOException {
        rig.withPeers(RealRig.group(host, group, new Lines()), host.id().value(), size)
                .start();
    }
}
