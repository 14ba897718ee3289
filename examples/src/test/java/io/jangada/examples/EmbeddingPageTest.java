package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.ResultAt;
import io.jangada.api.RuntimeSettings;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.SnapshotPolicy;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of docs/library/state-machines.md and its guides with real nodes. */
@Timeout(120)
final class EmbeddingPageTest {
    private final Path folder;
    private final List<String> addresses;
    private final List<ReplicatedMap> maps = new ArrayList<>();
    private final List<RaftNode<String>> nodes = new ArrayList<>();

    EmbeddingPageTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.addresses = FreePorts.addresses(4);
    }

    private void startThree() throws IOException {
        for (int id = 1; id <= 3; id++) {
            maps.add(new ReplicatedMap());
            nodes.add(startOne(id));
        }
        FixedLeader.await(nodes);
    }

    @AfterEach
    void stop() {
        FixedLeader.close(nodes);
    }

    private RaftNode<String> startOne(int id) throws IOException {
        Jangada<String> builder = Jangada.builder(maps.get(id - 1))
                .directory(folder.resolve("node" + id))
                .snapshots(SnapshotPolicy.ON_REQUEST)
                .snapshotLimits(new SnapshotLimits(5, 1 << 10, 100 << 20))
                .requestTimeout(Duration.ofMinutes(1))
                .timing(FixedLeader.timingOf(id));
        for (int other = 1; other <= 3; other++) {
            String address = addresses.get(other - 1);
            builder = other == id ? builder.self(NodeId.of(other), address) : builder.peer(NodeId.of(other), address);
        }
        return builder.start();
    }

    private static RuntimeSettings patient(RuntimeSettings settings) {
        return settings.withRequestTimeout(Duration.ofMinutes(1)).withTiming(FixedLeader.timingOf(4));
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    private static byte[] command(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    // [join
    static RaftNode<String> startNew(ReplicatedMap map, NodeId id, String address, Path directory) throws IOException {
        return Jangada.builder(map)
                .self(id, address)
                .directory(directory)
                .join()
                .start();
    }
    // join]

    // [replace
    static CompletableFuture<MembershipAt> replace(RaftNode<?> node, NodeId leaving, NodeId joining, String address) {
        MembershipStep step = new MembershipStep.Replace(joining, MemberInfo.at(address), leaving);
        return node.changeMembership(MembershipChange.of(step), Duration.ofMinutes(1));
    }
    // replace]

    @Test
    void readsAtEveryLevel() throws Exception {
        ReplicatedMap map = new ReplicatedMap();
        // Leases forbid a change of the election timeout, so only a single voter is safe from elections.
        RaftNode<String> node = Jangada.builder(map)
                .self(NodeId.of(1), addresses.get(0))
                .inMemory()
                .requestTimeout(Duration.ofMinutes(1))
                .leaseReads(true)
                .start();
        nodes.add(node);
        // [propose
        CompletableFuture<String> previous = node.propose("greeting=hello".getBytes(StandardCharsets.UTF_8));
        // propose]
        assertThat(get(previous)).isEmpty();
        // [requests
        byte[] first = "a=1".getBytes(StandardCharsets.UTF_8);
        byte[] second = "a=2".getBytes(StandardCharsets.UTF_8);
        byte[] third = "a=3".getBytes(StandardCharsets.UTF_8);
        CompletableFuture<ResultAt<String>> withPosition = node.proposeForPosition(first);
        List<CompletableFuture<String>> results = node.proposeAll(List.of(second, third));
        CompletableFuture<Long> allApplied = node.barrier(Duration.ofSeconds(5));
        // requests]
        assertThat(get(withPosition).position().index()).isPositive();
        assertThat(get(allApplied)).isGreaterThan(get(withPosition).position().index());
        assertThat(results).map(CompletableFuture::join).containsExactly("1", "2");
        // [reads
        CompletableFuture<String> linearizable = node.read(() -> map.get("greeting"));
        CompletableFuture<String> byLease = node.read(ReadLevel.LEASE, () -> map.get("greeting"));
        CompletableFuture<String> boundedStale =
                node.read(ReadLevel.boundedStale(Duration.ofMillis(200)), () -> map.get("greeting"));
        CompletableFuture<String> local = node.read(ReadLevel.LOCAL, () -> map.get("greeting"));
        // reads]
        assertThat(get(linearizable)).isEqualTo("hello");
        assertThat(get(byLease)).isEqualTo("hello");
        assertThat(get(boundedStale)).isEqualTo("hello");
        assertThat(get(local)).isEqualTo("hello");
    }

    @Test
    void aNewNodeGetsTheSnapshotAndReplacesAnother() throws Exception {
        startThree();
        for (int i = 0; i < 200; i++) {
            assertThat(get(nodes.get(0).propose(command("name" + i + "=text")))).isEmpty();
        }
        for (RaftNode<String> node : nodes) {
            assertThat(get(node.readBarrier())).isPositive();
            // [snapshot
            CompletableFuture<SnapshotMeta> taken = node.takeSnapshot();
            // snapshot]
            assertThat(get(taken).index()).isPositive();
        }
        ReplicatedMap fourthMap = new ReplicatedMap();
        maps.add(fourthMap);
        String address = addresses.get(3);
        Path data = folder.resolve("node4");
        RaftNode<String> fourth = startNew(fourthMap, NodeId.of(4), address, data);
        nodes.add(fourth);
        fourth.reconfigure(EmbeddingPageTest::patient);
        MembershipAt after = get(replace(nodes.get(0), NodeId.of(3), NodeId.of(4), address));
        assertThat(after.membership().voters()).containsExactly(NodeId.of(1), NodeId.of(2), NodeId.of(4));
        assertThat(get(fourth.read(() -> fourthMap.get("name199")))).isEqualTo("text");
        // The node started from a snapshot: it has no copy of the first entries.
        assertThat(fourth.status().raft().firstIndex()).isGreaterThan(1);
        nodes.get(2).close();
        assertThat(get(fourth.propose(command("name0=other")))).isEqualTo("text");
        fourth.close();
        maps.set(3, new ReplicatedMap());
        ReplicatedMap again = maps.get(3);
        // join() has no effect now: the folder names the group.
        RaftNode<String> restarted = startNew(again, NodeId.of(4), address, data);
        nodes.set(3, restarted);
        restarted.reconfigure(EmbeddingPageTest::patient);
        assertThat(get(restarted.read(() -> again.get("name0")))).isEqualTo("other");
    }

    @Test
    void leadershipIsTransferred() throws Exception {
        startThree();
        RaftNode<String> node = nodes.get(FixedLeader.ID - 1);
        // [transfer
        CompletableFuture<NodeId> next = node.transferLeadership(NodeId.NONE, Duration.ofSeconds(2));
        // transfer]
        assertThat(get(next)).isNotEqualTo(node.status().raft().self());
    }

    @Test
    void aNodeRestartsFromItsSnapshot() throws Exception {
        startThree();
        assertThat(get(nodes.get(0).propose(command("a=1")))).isEmpty();
        assertThat(get(nodes.get(0).takeSnapshot()).index()).isPositive();
        assertThat(get(nodes.get(1).propose(command("a=2")))).isEqualTo("1");
        nodes.get(0).close();
        maps.set(0, new ReplicatedMap());
        nodes.set(0, startOne(1));
        assertThat(get(nodes.get(0).read(() -> maps.get(0).get("a")))).isEqualTo("2");
    }

    @Test
    void thePageShowsThisCode() throws IOException {
        PageCode.requireShown(
                "EmbeddingPageTest",
                7,
                "state-machines.md",
                "requests.md",
                "snapshots-and-backups.md",
                "first-members.md");
    }
}
