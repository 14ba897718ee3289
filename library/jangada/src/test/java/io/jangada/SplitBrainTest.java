package io.jangada;

import static io.jangada.rig.Outcomes.await;
import static io.jangada.rig.Outcomes.change;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import io.jangada.storage.NodeFolder;
import io.jangada.storage.PortableSnapshot;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with ids whose settings or initial states differ, over TCP. */
@Timeout(180)
class SplitBrainTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final List<String> addresses = rig.addresses(6);
    private boolean hosted;
    private String prefix = "n";

    private Jangada<String> builder(int id, int size) throws IOException {
        return builder(id, size, 0);
    }

    private Jangada<String> builder(int id, int size, int shift) throws IOException {
        Jangada<String> builder = rig.replica(hosted, id, rig.address(shift + id), prefix + id, new Lines());
        for (int peer = 1; peer <= size; peer++) {
            builder = peer == id ? builder : builder.peer(peer, addresses.get(shift + peer - 1));
        }
        return builder;
    }

    /** Founds a group of three while one member has a wrong mount, and stops it. */
    private void foundWithOtherFolderOf(int member) throws Exception {
        List<RaftNode<String>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            prefix = id == member ? "other" : "n";
            nodes.add(rig.start(builder(id, 3)));
        }
        prefix = "n";
        for (RaftNode<String> node : nodes) {
            node.readBarrier().get();
        }
        rig.stopAll();
    }

    /** Lets two hosts found a group without its third member, as release 0.7.0 does, and stops them. */
    private void foundAsLastRelease(int silent, int one, int other) throws Exception {
        List<RaftNode<String>> nodes = new ArrayList<>();
        for (int id : List.of(one, other)) {
            RaftHost host = rig.start(rig.host(id)
                    .directory(rig.path(prefix + id))
                    .transport(config -> withEmptyPeer(TcpTransport.start(config), silent, config.self())));
            int peer = one + other - id;
            nodes.add(rig.start(RealRig.group(host, RealRig.GROUP, new Lines())
                    .peer(silent, rig.address(silent))
                    .peer(peer, rig.address(peer))));
        }
        for (RaftNode<String> node : nodes) {
            node.readBarrier().get();
        }
        rig.stopAll();
    }

    private static Transport withEmptyPeer(Transport tcp, int peer, NodeId self) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Object result = method.invoke(tcp, arguments);
            if (method.getName().equals("register") && arguments[0].equals(RealRig.GROUP)) {
                ((MessageReceiver) arguments[1])
                        .receive(new FoundingReport(NodeId.of(peer), self, FoundingReport.Finding.NO_GROUP));
            }
            return result;
        };
        return (Transport)
                Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, handler);
    }

    private static String write(RaftNode<String> node) throws Exception {
        return node.propose(new byte[1]).get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoneMemberStopsIfItsNewPeersHaveBootstrappedWithoutIt(boolean onHosts) throws Exception {
        hosted = onHosts;
        write(rig.start(builder(1, 1)));
        rig.stopAll();
        foundWithOtherFolderOf(1);
        RaftNode<String> second = rig.start(builder(2, 3));
        rig.start(builder(3, 3)).readBarrier().get();
        second.readBarrier().get();

        NodeStatus first = await(rig.start(builder(1, 3)), status -> status.failure() != null);
        assertThat(first.failure()).hasMessageContainingAll("split brain", addresses.get(0), addresses.get(2));
        assertThat(second.readBarrier()).succeedsWithin(Duration.ofMinutes(1));

        rig.stopAll();
        assertThat(write(rig.start(builder(1, 3)))).isEqualTo("2");
    }

    @Test
    void aLeaderOnAHostStopsIfTheMembershipsOfTwoGroupsOverlap() throws Exception {
        hosted = true;
        foundAsLastRelease(3, 1, 2);
        foundAsLastRelease(1, 3, 4);
        rig.start(builder(3, 1).peer(4, addresses.get(3)));
        rig.start(builder(4, 1).peer(3, addresses.get(2))).readBarrier().get();
        try (LogLines log = new LogLines("io.jangada")) {
            rig.start(builder(1, 3));
            rig.start(builder(2, 3));
            assertThat(log.await("split brain", addresses.get(0))).contains(addresses.subList(0, 4));
        }
    }

    @Test
    void twoLoneMembersServeUntilBothNameTheOther() throws Exception {
        write(rig.start(builder(1, 0)));
        write(rig.start(builder(2, 0)));
        rig.stopAll();
        RaftNode<String> second = rig.start(builder(2, 0));
        RaftNode<String> first = rig.start(builder(1, 2));
        assertThat(List.of(write(first), write(second))).containsOnly("2");

        second.close();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        for (RaftNode<String> node : List.of(first, rig.start(builder(2, 2)))) {
            node.onStatusChange(status -> Optional.ofNullable(status.failure()).ifPresent(failure::complete));
        }
        assertThat(failure.get()).hasMessageContaining("split brain");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyNodesFoundNoGroupBesideAnInitialState(boolean onHosts) throws Exception {
        hosted = onHosts;
        PortableSnapshot.write(new Lines().snapshot().orElseThrow(), rig.path("backup"));
        RaftNode<String> first = rig.start(builder(1, 3));
        rig.start(builder(2, 3));
        rig.start(builder(3, 3).initialState(rig.path("backup")));
        first.readBarrier().get();
        assertThat(first.status().raft().snapshotIndex()).isPositive();
    }

    @Test
    void aRejectedNodeJoinsWithAnotherFolder() throws Exception {
        RaftNode<String> first = rig.start(builder(1, 1));
        write(first);
        try (RaftNode<String> wrong = rig.start(builder(2, 2))) {
            await(wrong, status -> !status.rejectedBy().isNone());
        }
        MembershipStep add = new MembershipStep.AddVoter(NodeId.of(2), MemberInfo.at(addresses.get(1)));
        CompletableFuture<?> added = first.changeMembership(MembershipChange.of(add), Duration.ofMinutes(1));
        // Lets some heartbeat intervals pass, in which the leader could store the rejected folder.
        Thread.sleep(300);
        rig.start(builder(2, 0).directory(rig.path("new")).join());
        assertThat(added).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void allMembersMoveToNewAddresses() throws Exception {
        List<RaftNode<String>> nodes = List.of(rig.start(builder(1, 2)), rig.start(builder(2, 2)));
        StableLeader.await(nodes);
        write(nodes.get(0));
        rig.stopAll();
        rig.start(builder(2, 2, 3).membersMoved(true));
        RaftNode<String> first = rig.start(builder(1, 2, 3).membersMoved(true));
        await(
                first,
                status -> status.raft().currentMembership().info().values().stream()
                        .allMatch(info -> addresses.indexOf(info.address()) >= 3));
        assertThat(write(first)).isEqualTo("2");
    }

    private List<RaftNode<String>> startThree() throws Exception {
        List<RaftNode<String>> nodes =
                List.of(rig.start(builder(1, 3)), rig.start(builder(2, 3)), rig.start(builder(3, 3)));
        for (RaftNode<String> node : nodes) {
            await(node, status -> status.raft().currentMembership().identity() != 0);
        }
        write(nodes.get(0));
        return nodes;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostMajorityYieldsToTheRecoveredGroupWhichThenGrows(boolean onHosts) throws Exception {
        hosted = onHosts;
        startThree();
        rig.stopAll();
        NodeFolder.at(rig.path(onHosts ? "n1/groups/7" : "n1")).keepOnly(List.of(NodeId.of(1)));
        RaftNode<String> survivor = rig.start(builder(1, 1));
        assertThat(write(survivor)).isEqualTo("2");
        for (RaftNode<String> lost : List.of(rig.start(builder(2, 3)), rig.start(builder(3, 3)))) {
            assertThat(await(lost, status -> status.failure() != null).failure())
                    .hasMessageContaining("has recovered the group");
        }
        RaftNode<String> added = rig.start(builder(4, 0).join());
        change(survivor, new MembershipStep.AddVoter(NodeId.of(4), rig.info(4)));
        assertThat(write(added)).isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyAtAnotherAddressRejectsRequestsWhileItsOriginalRuns(boolean onHosts) throws Exception {
        hosted = onHosts;
        startThree();
        rig.stopAll();
        rig.copy("n3", "copy3");
        List<RaftNode<String>> originals = startThree();
        prefix = "copy";
        RaftNode<String> copy = rig.start(builder(3, 3, 3).membersMoved(true));
        await(copy, status -> String.valueOf(status.waitingFor()).contains("is a copy"));
        assertThat(copy.propose(new byte[1]))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("is a copy");
        assertThat(write(originals.get(2))).isEqualTo("3");
    }

    @Test
    void aRestartedHostIsReadyWhenItsGroupsAre() throws Exception {
        hosted = true;
        startThree();
        rig.stopAll();
        RaftNode<String> first = rig.start(builder(1, 3));
        RaftHost host = rig.latestHost(1);
        assertThat(host.unreadyGroups()).containsExactly(new GroupId(7));
        rig.start(builder(2, 3));
        await(first, NodeStatus::ready);
        assertThat(host.unreadyGroups()).isEmpty();
    }
}
