package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.spi.Transport;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with ids that restart over TCP, also at a new address. */
@Timeout(60)
class MovedMemberTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final List<String> addresses = rig.addresses(4);
    private final String newAddress = addresses.get(3);
    private boolean hosted;

    private Jangada<Long> builder(int id, String address, String directory) throws IOException {
        return rig.withPeers(rig.replica(hosted, id, address, directory, machine()), id, 3);
    }

    private List<RaftNode<Long>> start(int count) throws Exception {
        List<RaftNode<Long>> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(rig.start(builder(id, addresses.get(id - 1), "n" + id)));
        }
        awaitReady(nodes);
        return nodes;
    }

    private static CompletableFuture<MembershipAt> describe(RaftNode<?> node, String address, Duration timeout) {
        return node.changeMembership(
                MembershipChange.of(new MembershipStep.Describe(NodeId.of(3), MemberInfo.at(address))), timeout);
    }

    private static void awaitText(RaftNode<?> node, String part) throws Exception {
        await(node, status -> String.valueOf(status.waitingFor()).contains(part));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMovedNodeAnnouncesItsAddress(boolean onHosts) throws Exception {
        hosted = onHosts;
        start(3);
        rig.stopAll();
        start(2);
        RaftNode<Long> moved = rig.start(builder(3, newAddress, "n3"));
        awaitText(moved, "a confirmation of its new address");
        assertThat(describe(moved, addresses.get(2), Duration.ofMillis(300))).failsWithin(MINUTE);
        awaitText(moved, "a confirmation of its new address");

        MembershipAt changed = describe(moved, newAddress, MINUTE).get();
        assertThat(changed.membership().infoOf(NodeId.of(3)).address()).isEqualTo(newAddress);
        awaitReady(List.of(moved));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangedPeerAddressTakesEffectOrFailsTheStart(boolean onHosts) throws Exception {
        hosted = onHosts;
        start(3);
        rig.stopAll();
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> rig.start(withMovedPeer(1))).hasMessageContainingAll(newAddress, "membersMoved");
            rig.stopAll();
        }
        awaitReady(List.of(
                rig.start(withMovedPeer(1).membersMoved(true)),
                rig.start(withMovedPeer(2).membersMoved(true)),
                rig.start(builder(3, newAddress, "n3").membersMoved(true))));
        rig.stopAll();
        awaitReady(List.of(rig.start(withMovedPeer(1)), rig.start(withMovedPeer(2))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForgottenConfirmationCoversNoCopyAtAnotherAddress(boolean onHosts) throws Exception {
        hosted = onHosts;
        for (int start = 0; start < 2; start++) {
            rig.start(builder(3, addresses.get(2), "n3").membersMoved(true));
            rig.stopAll();
        }
        rig.copy("n3", "copy");

        assertThatThrownBy(() -> rig.start(builder(3, newAddress, "copy").membersMoved(true)))
                .hasMessageContainingAll(newAddress, "start it once without membersMoved");

        rig.stopAll();
        rig.start(builder(3, newAddress, "copy"));
        rig.stopAll();
        rig.start(builder(3, newAddress, "copy").membersMoved(true));
    }

    private Jangada<Long> withMovedPeer(int id) throws IOException {
        return rig.replica(hosted, id, addresses.get(id - 1), "n" + id, machine())
                .peer(3 - id, addresses.get(2 - id))
                .peer(3, newAddress);
    }

    @Test
    void aCopyCannotAnnounceItselfWhileItsOriginalAnswers() throws Exception {
        start(3);
        rig.stopAll();
        rig.copy("n3", "copy");
        RaftNode<Long> original = start(3).get(2);
        RaftNode<Long> copy = rig.start(builder(3, newAddress, "copy"));
        assertThat(describe(copy, newAddress, Duration.ofMillis(500))).failsWithin(MINUTE);
        awaitText(copy, "is a copy");
        original.readBarrier().get();
        assertThat(original.status()
                        .raft()
                        .currentMembership()
                        .infoOf(NodeId.of(3))
                        .address())
                .isEqualTo(addresses.get(2));
    }

    @Test
    void aGroupRestartsOverATransportThatNeverEndsAQuestion() throws Exception {
        start(3);
        rig.stopAll();
        List<RaftNode<Long>> nodes = new ArrayList<>();
        for (int id = 1; id <= 2; id++) {
            nodes.add(rig.start(builder(id, addresses.get(id - 1), "n" + id)
                    .transport(config -> withoutAnswers(TcpTransport.start(config, null)))));
        }
        awaitReady(nodes);
    }

    private static Transport withoutAnswers(Transport real) {
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) ->
                        method.getName().equals("ask") ? new CompletableFuture<>() : method.invoke(real, arguments));
    }

    /** Waits until all nodes are ready, and have stored the data folders of all members. */
    static void awaitReady(List<RaftNode<Long>> nodes) throws Exception {
        for (RaftNode<Long> node : nodes) {
            await(
                    node,
                    status ->
                            status.ready() && status.raft().currentMembership().identity() != 0);
        }
    }

    static StateMachine<Long> machine() {
        return (index, term, command) -> index;
    }
}
