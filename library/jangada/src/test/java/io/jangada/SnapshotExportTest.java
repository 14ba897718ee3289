package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.RaftNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.NodeFolder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Exported snapshots, in new and running groups, and the recovery of a group. */
@Timeout(120)
class SnapshotExportTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final List<Lines> lines = new ArrayList<>();
    private final List<RaftNode<String>> nodes = new ArrayList<>();

    @BeforeEach
    void startGroup() throws IOException {
        start("old");
    }

    private Path folderOf(String group, int node) {
        return rig.path(group + node);
    }

    /** Starts three nodes with the folders of this group. */
    private void start(String group) throws IOException {
        rig.stopAll();
        nodes.clear();
        lines.clear();

        for (int self = 1; self <= 3; self++) {
            startOne(group, self);
        }
        StableLeader.await(nodes);
    }

    private void startOne(String group, int self) throws IOException {
        lines.add(new Lines());
        nodes.add(rig.start(rig.member(self, 3, lines.get(lines.size() - 1)).directory(folderOf(group, self))));
    }

    private byte[] exported() throws Exception {
        RaftNode<String> node = nodes.get(0);
        assertThat(get(node.propose(bytes("first")))).isEqualTo("1");
        assertThat(get(node.propose(bytes("second")))).isEqualTo("2");
        try (InputStream snapshot = get(node.openBackup())) {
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
            members.put(NodeId.of(node), MemberInfo.at(rig.address(node)));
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
        assertThat(get(nodes.get(2).propose(bytes("third")))).isEqualTo("3");
        requireOnAllNodes("first", "second", "third");
    }

    @Test
    void aDamagedSnapshotCreatesNothing() throws Exception {
        byte[] snapshot = exported();
        NodeFolder created = NodeFolder.at(rig.path("damaged"));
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
        assertThat(Files.exists(rig.path("damaged"))).isFalse();
    }

    @Test
    void aRunningGroupTakesTheStateOfASnapshot() throws Exception {
        byte[] snapshot = exported();
        for (int i = 0; i < 10; i++) {
            assertThat(get(nodes.get(i % 3).propose(bytes("later")))).isEqualTo(Integer.toString(i + 3));
        }
        RaftNode<String> leader = leader();
        RaftNode<String> follower =
                nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        assertThatThrownBy(() -> follower.rollBack(new ByteArrayInputStream(snapshot), MINUTE))
                .isInstanceOf(NotLeaderException.class);
        leader.rollBack(new ByteArrayInputStream(snapshot), MINUTE);
        requireOnAllNodes("first", "second");
        assertThat(leader.status().raft().currentMembership().voters()).hasSize(3);
        assertThat(get(follower.propose(bytes("next")))).isEqualTo("3");
        start("old");
        requireOnAllNodes("first", "second", "next");
    }

    @Test
    void aDamagedSnapshotChangesNoRunningGroup() throws Exception {
        byte[] snapshot = exported();
        snapshot[snapshot.length - 1] ^= 1;
        RaftNode<String> leader = leader();
        assertThatThrownBy(() -> leader.rollBack(new ByteArrayInputStream(snapshot), MINUTE))
                .isInstanceOf(IOException.class);
        assertThat(leader.status().raft().currentMembership().voters()).hasSize(3);
        assertThat(get(leader.propose(bytes("third")))).isEqualTo("3");
        requireOnAllNodes("first", "second", "third");
    }

    @Test
    void aSurvivorContinuesAloneAfterTheLossOfTheMajority() throws Exception {
        assertThat(exported()).isNotEmpty();
        rig.stopAll();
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
        startOne("old", 1);
        assertThat(get(nodes.get(0).propose(bytes("third")))).isEqualTo("3");
        requireOnAllNodes("first", "second", "third");
    }
}
