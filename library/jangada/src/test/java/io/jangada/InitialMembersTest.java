package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.HardState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.NodeFolder;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that restarts before its log has a membership continues with the members of its first start. */
@Timeout(120)
class InitialMembersTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);
    private static final GroupId GROUP = new GroupId(7);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private Jangada<String> node(int id) {
        return rig.node(id, new Lines());
    }

    private static Jangada<String> withPeers(Jangada<String> builder) {
        return builder.peer(TWO, "n2:1").peer(THREE, "n3:1");
    }

    private static Membership run(Jangada<String> builder) throws IOException {
        try (RaftNode<String> node = builder.start()) {
            return node.status().raft().currentMembership();
        }
    }

    private Membership runOnHost(UnaryOperator<Jangada<String>> settings) throws IOException {
        try (RaftHost host = rig.host(1).start()) {
            return run(settings.apply(host.group(GROUP, new Lines())));
        }
    }

    /** Removes the members from the list of groups, as release 0.3.0 does when it compacts the list. */
    private void unlistMembers() throws IOException {
        try (GroupCatalog catalog = GroupCatalog.open(
                RealDisk.open(rig.path("host1/host")),
                new LogIdentity(new ClusterId(1), ONE),
                LogOptions.DEFAULT,
                new Resources())) {
            catalog.admit(GROUP, catalog.logIncarnation(GROUP), null);
        }
    }

    @Test
    void theFileOfAnOlderReleaseReplacesTheListedMembers() throws IOException {
        runOnHost(InitialMembersTest::withPeers);
        Disk ofGroup = RealDisk.open(rig.path("host1/groups/7"));
        new MembersFile(ofGroup).write(Membership.NONE);

        assertThat(runOnHost(group -> group)).isEqualTo(Membership.NONE);
        ofGroup.delete(MembersFile.NAME);
        assertThatThrownBy(() -> runOnHost(group -> group)).hasMessageContaining("Call peer() or join()");
    }

    @Test
    void aGroupDoesNotNeedItsEmptyFolder() throws IOException {
        Membership first = runOnHost(InitialMembersTest::withPeers);
        Path ofGroup = rig.path("host1/groups/7");
        Files.delete(ofGroup);
        assertThat(runOnHost(group -> group)).isEqualTo(first);

        Files.delete(ofGroup);
        assertThat(NodeFolder.at(ofGroup).describe().lastIndex()).isZero();
        assertThatThrownBy(NodeFolder.at(ofGroup.resolveSibling("8"))::describe)
                .hasMessageContaining("no log of group 8");
        assertThat(ofGroup.resolveSibling("8")).doesNotExist();
    }

    @Test
    void aHostContinuesAGroupThatHadNoLeader() throws IOException {
        Membership first = runOnHost(InitialMembersTest::withPeers);
        assertThat(first.voters()).containsExactly(ONE, TWO, THREE);
        assertThat(runOnHost(group -> group)).isEqualTo(first);
    }

    @Test
    void aHostContinuesToJoin() throws IOException {
        runOnHost(Jangada::join);
        assertThat(runOnHost(group -> group)).isEqualTo(Membership.NONE);
        assertThat(runOnHost(InitialMembersTest::withPeers)).isEqualTo(Membership.NONE);
    }

    @Test
    void aHostStoresTheMembersOfAGroupWithCustomStores() throws IOException {
        Disk disk = new MemoryDisk();
        AtomicReference<SegmentedLog> log = new AtomicReference<>();
        UnaryOperator<Jangada<String>> custom = group -> group.logStore(owner -> {
                    log.set(SegmentedLog.open(
                            disk,
                            new LogIdentity(owner.cluster(), owner.node()),
                            LogOptions.DEFAULT.withSegmentBytes(64 << 10)));
                    return Objects.requireNonNull(log.get());
                })
                .snapshotStore(owner -> SnapshotFiles.open(Objects.requireNonNull(log.get()), SnapshotOptions.DEFAULT));
        Membership first = runOnHost(group -> withPeers(custom.apply(group)));
        assertThat(runOnHost(custom)).isEqualTo(first);
    }

    @Test
    void fewerOrOtherPeersDoNotChangeTheMembers() throws IOException {
        Membership first = run(withPeers(node(1)));
        assertThat(run(node(1))).isEqualTo(first);
        assertThat(run(node(1).peer(NodeId.of(4), "n4:1"))).isEqualTo(first);
    }

    @Test
    void aForgottenPeerCanBeAddedUntilTheNodeHasVoted() throws IOException {
        run(node(1).peer(TWO, "n2:1"));
        assertThat(run(withPeers(node(1))).voters()).containsExactly(ONE, TWO, THREE);
        vote(rig.path("n1"));
        assertThat(run(withPeers(node(1)).peer(NodeId.of(4), "n4:1")).voters()).containsExactly(ONE, TWO, THREE);
    }

    @Test
    void aCorrectedAddressIsStored() throws IOException {
        run(node(1).peer(TWO, "typo:1").peer(THREE, "n3:1"));
        assertThat(run(withPeers(node(1))).infoOf(TWO).address()).isEqualTo("n2:1");
        assertThat(run(node(1)).infoOf(TWO).address()).isEqualTo("n2:1");
    }

    @Test
    void aCorrectedAddressKeepsThePriority() throws IOException {
        run(node(1).membership(
                        Membership.ofVoters(Map.of(ONE, MemberInfo.at("n1:1"), TWO, MemberInfo.witnessAt("x:1")))));
        assertThat(run(node(1).peer(TWO, "n2:1")).infoOf(TWO)).isEqualTo(MemberInfo.witnessAt("n2:1"));
    }

    @Test
    void anExplicitMembershipCorrectsANodeThatHasNotVoted() throws IOException {
        run(withPeers(node(1)));
        assertThat(run(node(1).membership(Membership.ofVoters(ONE, TWO))).voters())
                .containsExactly(ONE, TWO);
        assertThat(run(node(1).join())).isEqualTo(Membership.NONE);
        assertThat(run(node(1))).isEqualTo(Membership.NONE);
    }

    @Test
    void anExplicitMembershipDoesNotChangeANodeThatHasVoted() throws IOException {
        Membership first = run(withPeers(node(1)));
        vote(rig.path("n1"));
        assertThat(run(node(1).membership(Membership.ofVoters(ONE)))).isEqualTo(first);
    }

    private static void vote(Path data) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(data, new LogIdentity(new ClusterId(1), ONE), LogOptions.DEFAULT)) {
            log.write(new WriteBatch(1, new HardState(1, TWO), WriteBatch.KEEP_ALL, List.of()));
            log.sync();
        }
    }

    @Test
    void aGroupOfAnOlderVersionNeedsItsPeersOnce() throws IOException {
        Membership first = runOnHost(InitialMembersTest::withPeers);
        unlistMembers();
        assertThatThrownBy(() -> runOnHost(group -> group))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Call peer() or join()");
        runOnHost(InitialMembersTest::withPeers);
        assertThat(runOnHost(group -> group)).isEqualTo(first);
    }

    @Test
    void aNodeOfAnOlderVersionThatHasVotedForAPeerDoesNotStartAlone() throws IOException {
        run(withPeers(node(1)));
        vote(rig.path("n1"));
        Files.delete(rig.path("n1/MEMBERS"));
        assertThatThrownBy(() -> run(node(1))).hasMessageContaining("Call peer() or join()");
    }

    @Test
    void aFolderOfAnOlderVersionUsesTheMembersInItsLog() throws IOException {
        try (RaftNode<String> one = node(1).peer(TWO, "n2:1").start();
                RaftNode<String> two = node(2).peer(ONE, "n1:1").start()) {
            StableLeader.await(List.of(one, two));
            two.propose(new byte[1]).join();
            one.readBarrier().join();
        }
        Files.delete(rig.path("n1/MEMBERS"));
        assertThat(run(node(1)).voters()).containsExactly(ONE, TWO);
    }

    @Test
    void aDamagedFileIsNotBelievedAndIsReplaced() throws IOException {
        Membership first = run(withPeers(node(1)));
        Path file = rig.path("n1/MEMBERS");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        // The remains of a write that a crash has interrupted.
        Files.write(rig.path("n1/MEMBERS.tmp"), new byte[3]);
        assertThatThrownBy(() -> run(node(1))).hasMessageContaining("Call peer() or join()");
        run(withPeers(node(1)));
        assertThat(run(node(1))).isEqualTo(first);
    }
}
