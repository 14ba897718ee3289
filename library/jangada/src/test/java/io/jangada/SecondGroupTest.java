package io.jangada;

import static io.jangada.rig.Outcomes.await;
import static io.jangada.rig.Outcomes.change;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.Outcomes;
import io.jangada.rig.RealRig;
import io.jangada.storage.NodeFolder;
import io.jangada.transport.TcpTransport;
import io.jangada.transport.TransportTiming;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Erased nodes with unchanged settings found no second group while node 1 knows the first one. Over TCP. */
@Timeout(120)
class SecondGroupTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final GroupId GROUP = new GroupId(7);
    /** The erased nodes wait for node 1 for 30 s, so that the result does not depend on the speed of the machine. */
    private static final Timing PATIENT = Timing.ofMillis(50, 200, 15_000);

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private RaftNode<String> start(int id, String data, boolean hosted, Timing timing) throws IOException {
        Path directory = rig.path(data + id);
        Jangada<String> builder = hosted
                ? RealRig.group(rig.start(rig.host(id).directory(directory).timing(timing)), GROUP, new Lines())
                : single(id).directory(directory).timing(timing);
        return rig.start(rig.withPeers(builder, id, 3));
    }

    private Jangada<String> single(int id) {
        return rig.node(id, new Lines());
    }

    private static void awaitIdentity(RaftNode<String> node) throws Exception {
        await(node, status -> status.raft().currentMembership().identity() != 0);
        node.propose(new byte[1]).join();
    }

    private void assertErasedNodesAreRejected(boolean hosted) throws IOException {
        for (RaftNode<String> node : List.of(start(2, "new", hosted, PATIENT), start(3, "new", hosted, PATIENT))) {
            assertThatThrownBy(() -> node.propose(new byte[1]).join())
                    .hasCauseInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("node 1 belongs to an existing group");
            assertThat(node.status().rejectedBy()).isEqualTo(ONE);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void twoErasedNodesOfThree(boolean hosted, boolean recovered) throws Exception {
        RaftNode<String> first = start(1, "old", hosted, Timing.DEFAULT);
        start(2, "old", hosted, Timing.DEFAULT);
        start(3, "old", hosted, Timing.DEFAULT);
        awaitIdentity(first);
        rig.stopAll();
        if (recovered) {
            NodeFolder.at(rig.path(hosted ? "old1/groups/" + GROUP : "old1")).keepOnly(List.of(ONE));
        }
        start(1, "old", hosted, Timing.DEFAULT);
        assertErasedNodesAreRejected(hosted);
    }

    @Test
    void anOnlyVoterGivesItsPeersTimeToConnect() throws Exception {
        long startNanos = System.nanoTime();
        rig.start(single(1)).propose(new byte[1]).join();
        assertThat(System.nanoTime() - startNanos).isGreaterThan(TransportTiming.DEFAULT.backoffMaxNanos() / 3 * 4);
    }

    @Test
    void anOnlyVoterGivesAConnectionTimeForItsHandshakes() throws Exception {
        TransportTiming timing = TransportTiming.ofMillis(3_000, 20, 900, 5_000);
        try (Socket peer = new Socket()) {
            long startNanos = System.nanoTime();
            Jangada<String> node = single(1).transport(config -> {
                TcpTransport transport = TcpTransport.start(config.withTiming(timing));
                peer.connect(transport.localAddress());
                return transport;
            });
            rig.start(node).propose(new byte[1]).join();
            assertThat(System.nanoTime() - startNanos).isGreaterThan(2 * timing.backoffMaxNanos());
        }
    }

    /** The peers of a container resolve its name only after its start, and keep a failed lookup for some time. */
    @ParameterizedTest
    @CsvSource({"member-1.invalid", "192.0.2.1"})
    void anOnlyVoterOnANetworkWaitsForAnAttemptThatHangs(String host) throws Exception {
        TransportTiming timing = TransportTiming.ofMillis(2_000, 20, 30, 5_000);
        InetSocketAddress own = InetSocketAddress.createUnresolved(host, 7000);
        long startNanos = System.nanoTime();
        Jangada<String> node = single(1)
                .insecure()
                .transport(
                        config -> TcpTransport.start(config.withTiming(timing).withAdvertised(own)));
        rig.start(node).propose(new byte[1]).join();
        assertThat(System.nanoTime() - startNanos).isGreaterThan(timing.handshakeTimeoutNanos());
    }

    @Test
    void theErasedFirstNodeOfAGroupThatHasGrown() throws Exception {
        RaftNode<String> first = rig.start(single(1).directory(rig.path("old1")));
        awaitIdentity(first);
        for (int id = 2; id <= 3; id++) {
            rig.start(single(id).directory(rig.path("old" + id)).join());
            change(first, new MembershipStep.AddVoter(NodeId.of(id), rig.info(id)));
        }
        first.close();
        // With these pauses, the node waits for 20 s, so that the result does not depend on the speed of the machine.
        TransportTiming patient = TransportTiming.ofMillis(3_000, 20, 15_000, 5_000);
        RaftNode<String> erased = rig.start(single(1)
                .directory(rig.path("new1"))
                .transport(config -> TcpTransport.start(config.withTiming(patient))));
        assertThatThrownBy(() -> erased.propose(new byte[1]).join())
                .hasMessageContaining("belongs to an existing group");
        assertThat(erased.status().raft().term()).isZero();
    }

    @Test
    void theSurvivorCanHaveAnotherClusterIdAsAfterARestore() throws Exception {
        awaitIdentity(rig.start(single(1).cluster(new ClusterId(2)).directory(rig.path("other"))));
        assertErasedNodesAreRejected(false);
    }

    @Test
    void aMisconfiguredFirstMemberIsNamed() throws Exception {
        rig.start(
                single(1).cluster(new ClusterId(2)).directory(rig.path("other")).join());
        start(2, "new", false, Timing.DEFAULT);
        Outcomes.await(
                start(3, "new", false, Timing.DEFAULT),
                status ->
                        String.valueOf(status.waitingFor()).matches(".*\\(node 1 at [^;]*: it has not answered\\).*"));
    }
}
