package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.RaftNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.NodeFolder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exported snapshots, in new and running groups, and the recovery of a group. */
@Timeout(120)
class SnapshotExportTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Path folder;
    private final List<Lines> lines = new ArrayList<>();
    private final List<RaftNode<String>> nodes = new ArrayList<>();

    SnapshotExportTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @BeforeEach
    void startGroup() throws IOException {
        start("old");
    }

    @AfterEach
    void stop() {
        nodes.forEach(RaftNode::close);
    }

    private Path folderOf(String group, int node) {
        return folder.resolve(group + node);
    }

    private static String address(int node) {
        return "127.0.0.1:" + node;
    }

    /** Starts three nodes with the folders of this group. */
    private void start(String group) throws IOException {
        nodes.forEach(RaftNode::close);
        nodes.clear();
        lines.clear();
        LocalNetwork network = new LocalNetwork();
        for (int self = 1; self <= 3; self++) {
            startOne(group, self, network);
        }
        StableLeader.await(nodes);
    }

    private void startOne(String group, int self, LocalNetwork network) throws IOException {
        Lines state = new Lines();
        Jangada<String> node = Jangada.builder(state)
                .self(NodeId.of(self), address(self))
                .directory(folderOf(group, self))
                .requestTimeout(MINUTE)
                .network(network);
        for (int peer = 1; peer <= 3; peer++) {
            if (peer != self) {
                node.peer(NodeId.of(peer), address(peer));
            }
        }
        lines.add(state);
        nodes.add(node.start());
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    private static byte[] line(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] exported() throws Exception {
        RaftNode<String> node = nodes.get(0);
        assertThat(get(node.propose(line("first")))).isEqualTo("1");
        assertThat(get(node.propose(line("second")))).isEqualTo("2");
        SnapshotMeta taken = get(node.takeSnapshot());
        try (InputStream snapshot = node.exportSnapshot(taken)) {
            return snapshot.readAllBytes();
        }
    }

    private RaftNode<String> leader() {
        return nodes.stream()
                .filter(node -> node.status().raft().leads())
                .findFirst()
                .orElseThrow();
    }

    private void requireOnAllNodes(String... expected) throws Exception {
        for (int i = 0; i < nodes.size(); i++) {
            Lines state = lines.get(i);
            assertThat(get(nodes.get(i).read(state::all))).containsExactly(expected);
        }
    }

    @Test
    void aNewGroupStartsFromAnExportedSnapshot() throws Exception {
        byte[] snapshot = exported();
        Map<NodeId, MemberInfo> members = new HashMap<>();
        for (int node = 1; node <= 3; node++) {
            members.put(NodeId.of(node), MemberInfo.at(address(node)));
        }
        for (int node = 1; node <= 3; node++) {
            NodeFolder created = NodeFolder.at(folderOf("new", node));
            assertThat(created.hasState()).isFalse();
            LogIdentity owner = new LogIdentity(new ClusterId(1), NodeId.of(node));
            created.create(owner, Membership.ofVoters(members), new ByteArrayInputStream(snapshot));
            assertThat(created.hasState()).isTrue();
            assertThatThrownBy(() -> created.create(owner, Membership.ofVoters(members), InputStream.nullInputStream()))
                    .isInstanceOf(IOException.class);
        }
        start("new");
        assertThat(get(nodes.get(2).propose(line("third")))).isEqualTo("3");
        requireOnAllNodes("first", "second", "third");
    }

    @Test
    void aDamagedSnapshotCreatesNothing() throws Exception {
        byte[] snapshot = exported();
        NodeFolder created = NodeFolder.at(folder.resolve("damaged"));
        LogIdentity owner = new LogIdentity(new ClusterId(1), NodeId.of(1));
        Membership alone = Membership.ofVoters(NodeId.of(1));
        for (int at : List.of(0, 20, snapshot.length - 1)) {
            byte[] damaged = snapshot.clone();
            damaged[at] ^= 1;
            assertThatThrownBy(() -> created.create(owner, alone, new ByteArrayInputStream(damaged)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("snapshot");
        }
        assertThatThrownBy(
                        () -> created.create(owner, alone, new ByteArrayInputStream(snapshot, 0, snapshot.length - 1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("ends after");
        assertThat(Files.exists(folder.resolve("damaged"))).isFalse();
    }

    @Test
    void aRunningGroupTakesTheStateOfASnapshot() throws Exception {
        byte[] snapshot = exported();
        for (int i = 0; i < 10; i++) {
            assertThat(get(nodes.get(i % 3).propose(line("later")))).isEqualTo(Integer.toString(i + 3));
        }
        RaftNode<String> leader = leader();
        RaftNode<String> follower =
                nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        assertThatThrownBy(() -> follower.restoreSnapshot(new ByteArrayInputStream(snapshot), MINUTE))
                .isInstanceOf(NotLeaderException.class);
        leader.restoreSnapshot(new ByteArrayInputStream(snapshot), MINUTE);
        requireOnAllNodes("first", "second");
        assertThat(leader.status().raft().currentMembership().voters()).hasSize(3);
        assertThat(get(follower.propose(line("next")))).isEqualTo("3");
        start("old");
        requireOnAllNodes("first", "second", "next");
    }

    @Test
    void aDamagedSnapshotChangesNoRunningGroup() throws Exception {
        byte[] snapshot = exported();
        snapshot[snapshot.length - 1] ^= 1;
        RaftNode<String> leader = leader();
        assertThatThrownBy(() -> leader.restoreSnapshot(new ByteArrayInputStream(snapshot), MINUTE))
                .isInstanceOf(IOException.class);
        assertThat(leader.status().raft().currentMembership().voters()).hasSize(3);
        assertThat(get(leader.propose(line("third")))).isEqualTo("3");
        requireOnAllNodes("first", "second", "third");
    }

    @Test
    void aSurvivorContinuesAloneAfterTheLossOfTheMajority() throws Exception {
        assertThat(exported()).isNotEmpty();
        nodes.forEach(RaftNode::close);
        NodeFolder survivor = NodeFolder.at(folderOf("old", 1));
        ForcedMembership.Survivor before = survivor.describe();
        assertThat(before.owner().node()).isEqualTo(NodeId.of(1));
        assertThat(before.lastIndex()).isPositive();
        assertThatThrownBy(() -> survivor.keepOnly(List.of(NodeId.of(9))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("9");
        assertThat(survivor.keepOnly(List.of(NodeId.of(1))).lastIndex()).isEqualTo(before.lastIndex() + 1);
        nodes.clear();
        lines.clear();
        startOne("old", 1, new LocalNetwork());
        assertThat(get(nodes.get(0).propose(line("third")))).isEqualTo("3");
        requireOnAllNodes("first", "second", "third");
    }
}
