package io.jangada;

import static io.jangada.rig.Outcomes.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.Witness;
import io.jangada.ports.TestCertificate;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import io.jangada.storage.PortableSnapshot;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Instances with one list of addresses, on real folders and sockets. */
@Timeout(180)
class MemberListTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final List<String> addresses = rig.addresses(6);
    private final Map<Integer, RaftNode<String>> nodes = new TreeMap<>();
    private final int[] disks = new int[3];
    private Consumer<Jangada<?>> further = builder -> {};
    private int firstAddress;
    private int written;

    private void stopAll() {
        rig.stopAll();
        nodes.clear();
    }

    private MemberList list(int size) {
        return MemberList.of(addresses.subList(firstAddress, firstAddress + size));
    }

    private void start(MemberList list, int... instances) throws IOException {
        for (int instance : instances) {
            Optional.ofNullable(nodes.remove(instance)).ifPresent(RaftNode::close);
            Jangada<String> builder = rig.listed(firstAddress + instance + 1, list, new Lines())
                    .directory(rig.path(instance + "-" + disks[instance]));
            further.accept(builder);
            nodes.put(instance, rig.start(builder));
        }
    }

    private RaftNode<String> node(int instance) {
        return requireNonNull(nodes.get(instance));
    }

    private String awaitText(int instance, String part) throws Exception {
        return String.valueOf(await(
                        node(instance),
                        status -> String.valueOf(status.waitingFor()).contains(part))
                .waitingFor());
    }

    private void writeWhenReady() throws Exception {
        for (RaftNode<String> node : nodes.values()) {
            await(node, NodeStatus::ready);
        }
        StableLeader.await(List.copyOf(nodes.values()));
        assertThat(node(0).propose(new byte[1]).get()).isEqualTo(Integer.toString(++written));
    }

    private PeerTls certificate() throws Exception {
        TestCertificate authority = TestCertificate.authority("CA");
        TestCertificate own = authority.issue("node");
        return PeerTls.ofFiles(
                Files.writeString(rig.path("crt"), own.certificatePem()),
                Files.writeString(rig.path("key"), own.keyPem()),
                Files.writeString(rig.path("ca"), authority.certificatePem()));
    }

    @Test
    void aGroupFormsOnlyWithAllAddressesAndSurvivesARollingDeploymentWithoutVolumes() throws Exception {
        PeerTls tls = certificate();
        further = builder -> builder.tls(tls);
        start(list(3), 0, 1);
        awaitText(0, addresses.get(2) + ": Connection refused");
        further = Jangada::insecure;
        start(list(3), 2);
        awaitText(2, "configure TLS");

        further = builder -> builder.tls(tls);
        start(list(3), 2);
        writeWhenReady();
        for (int instance = 0; instance < 3; instance++) {
            disks[instance]++;
            start(list(3), instance);
            writeWhenReady();
        }
        assertThat(node(2).status().raft().currentMembership().members()).hasSize(3);
    }

    @Test
    void aCertificateAdmitsAnInstanceThatTheLeaderDoesNotList() throws Exception {
        PeerTls tls = certificate();
        further = builder -> builder.tls(tls.withPlainText(true));
        start(list(1), 0);
        writeWhenReady();
        start(list(2), 1);
        awaitText(1, "deploy the longer list");

        further = builder -> builder.tls(tls);
        start(list(1), 0);
        start(list(2), 1);
        writeWhenReady();
    }

    @Test
    void aGroupWithIdsTakesAListAndGrowsAndShrinks() throws Exception {
        nodes.put(0, rig.start(rig.node(1, new Lines()).directory(rig.path("0-0"))));
        writeWhenReady();
        start(list(3), 1, 2);
        awaitText(1, "to use a list of members");
        start(list(1), 0);
        awaitText(1, "deploy the longer list");
        assertThat(node(1).status().raft().lastIndex()).isZero();
        start(list(3), 0);
        writeWhenReady();

        start(list(1).removing(addresses.subList(1, 3)), 0);
        await(
                node(0),
                status -> status.ready()
                        && status.raft().currentMembership().members().size() == 1);
        disks[2]++;
        start(list(3), 2);
        awaitText(2, "which remove this address");

        start(list(3), 0, 1);
        writeWhenReady();
    }

    @Test
    void aLostQuorumAndNewAddressesNeedASetting() throws Exception {
        start(list(3), 0, 1, 2);
        writeWhenReady();
        stopAll();
        disks[1]++;
        disks[2]++;
        start(list(3), 0, 1, 2);
        String code = awaitText(1, "recovery code").replaceAll(".*recovery code (\\S+).*", "$1");
        start(list(3).recovering(code), 1, 0);
        writeWhenReady();

        stopAll();
        start(list(3).recovering(code), 0);
        assertThat(awaitText(0, "a quorum of")).doesNotContain(code + " ");

        firstAddress = 3;
        start(list(3), 0, 1, 2);
        awaitText(0, "membersMoved(true)");
        further = builder -> builder.membersMoved(true);
        start(list(3), 0, 1, 2);
        writeWhenReady();
    }

    @Test
    void onlyANewGroupReadsTheInitialState() throws Exception {
        Lines state = new Lines();
        state.apply(++written, 1, new byte[1]);
        PortableSnapshot.write(state.snapshot().orElseThrow(), rig.path("backup"));
        LocalNetwork network = new LocalNetwork();
        further = builder -> builder.network(network);
        start(list(3), 0);
        further = further.andThen(builder -> builder.initialState(rig.path("backup")));
        start(list(3), 1, 2);
        awaitText(1, "another initial state");
        start(list(3), 0);
        writeWhenReady();
        disks[0]++;
        start(list(3), 0);
        writeWhenReady();

        PortableSnapshot.write(new Lines().snapshot().orElseThrow(), rig.path("backup"));
        assertThatThrownBy(() -> start(list(3), 0)).hasMessageContaining("has started from another backup");
    }

    @Test
    void aStrangerWithOneWrongAddressDoesNotJoin() throws Exception {
        start(list(2), 0, 1);
        writeWhenReady();
        String leader = addresses.get(node(0).status().raft().leads() ? 0 : 1);
        start(MemberList.of(List.of(leader, addresses.get(2))), 2);
        awaitText(2, "to list this address");
        assertThat(node(0).status().raft().currentMembership().members()).hasSize(2);
    }

    @Test
    void anInstanceFindsItselfOrSaysWhyItCannot() throws IOException {
        assertThat(MemberList.of(List.of("192.0.2.1:7000", " LocalHost:7000")).findSelf())
                .contains("localhost:7000");
        assertThat(MemberList.of(List.of("192.0.2.1:7000")).findSelf()).isEmpty();
        assertThatThrownBy(() -> list(2).findSelf()).hasMessageContaining("MemberList.self");
        assertThatThrownBy(() -> start(list(1), 1)).hasMessageContaining("not in the list");
        for (String bad : List.of(
                "a",
                "a:0",
                "0.0.0.0:1",
                "[::]:1",
                "a:1,b:2",
                "http://a:1",
                "n1=a:1",
                "1@a:1",
                "a:1:2",
                "${A}:1",
                "*:1",
                "a..b:1",
                "10.0.0.256:1",
                "B:1")) {
            assertThatThrownBy(() -> MemberList.of(List.of("b:1", bad))).hasMessageContaining(bad);
        }
        assertThatThrownBy(
                        () -> Jangada.builder(new Witness<>()).members(list(1)).start())
                .hasMessageContaining("witness");
        assertThatThrownBy(() -> list(2).removing(addresses)).hasMessageContaining("Omit them");
    }
}
