package io.jangada.coordination;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.MemberList;
import io.jangada.api.NodeStatus;
import io.jangada.ports.FreePorts;
import io.jangada.ports.TestCertificate;
import io.jangada.remote.RemoteTls;
import io.jangada.rig.RealRig;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Instances with one list of members, real folders and ports. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class ListedGroupTest {
    private static final int OFFSET = 4;

    private final int firstPort = FreePorts.takeRange(2 * OFFSET);

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private String address(int instance) {
        return "127.0.0.1:" + (firstPort + instance);
    }

    private MemberList list(int size) {
        return MemberList.of(IntStream.range(0, size).mapToObj(this::address).toList());
    }

    private CoordinationBuilder instance(int instance, MemberList list) {
        return Coordination.builder()
                .members(list.self(address(instance)))
                .directory(rig.path("data" + instance))
                .clientPortOffset(OFFSET)
                .newGroupWait(Duration.ZERO)
                .timeToLive(Duration.ofHours(1))
                .requestTimeout(MINUTE)
                .node(rig::connect);
    }

    private Coordination start(CoordinationBuilder builder) throws IOException {
        return rig.own(builder.start());
    }

    private static NodeStatus status(Coordination member) {
        return member.node().orElseThrow().status();
    }

    private static long nextId(Coordination instance) throws InterruptedException {
        until(() -> instance.status().connected());
        return instance.counter("ids").addAndGet(1);
    }

    private void assertNoClientPort() {
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), firstPort + OFFSET).close())
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void membersWaitForAllAddressesAndReplaceAnEmptyDisk() throws Exception {
        Coordination first = start(instance(0, list(3)));
        Coordination second = start(instance(1, list(3)));
        until(() -> String.valueOf(first.status().problem()).contains("(" + address(2) + ": "));
        Coordination third = start(instance(2, list(3)));
        assertThat(List.of(nextId(first), nextId(second), nextId(third))).containsExactly(1L, 2L, 3L);

        third.close();
        Coordination emptied = start(instance(2, list(3)).directory(rig.path("empty")));
        assertThat(nextId(emptied)).isEqualTo(4);
        first.close();
        assertThat(nextId(emptied)).isEqualTo(5);
    }

    @Test
    void anInstanceOutsideTheListIsAClientWithoutAFolder() throws Exception {
        Coordination member = start(instance(0, list(1)));
        Coordination client = start(instance(1, list(1)));
        assertThat(List.of(nextId(member), nextId(client))).containsExactly(1L, 2L);
        assertThat(client.node()).isEmpty();
        assertThat(rig.path("data1")).doesNotExist();
    }

    @Test
    void aRemovedInstanceLeavesTheGroupAndContinuesAsAClient() throws Exception {
        Coordination staying = start(instance(0, list(2)));
        try (Coordination member = start(instance(1, list(2)))) {
            assertThat(nextId(member)).isOne();
        }
        try (Coordination removed = start(instance(1, list(1).removing(List.of(address(1)))))) {
            assertThat(nextId(removed)).isEqualTo(2);
            assertThat(removed.node()).isEmpty();
            assertThat(status(staying).raft().currentMembership().members()).hasSize(1);
        }
        assertThat(nextId(staying)).isEqualTo(3);
        assertThat(rig.path("data1")).isNotEmptyDirectory();
    }

    @Test
    void membersWithTlsAcceptClientsOnlyWithTls() throws Exception {
        TestCertificate signer = TestCertificate.authority("ca");
        TestCertificate own = signer.issue("n");
        Path authority = Files.writeString(rig.path("ca.crt"), signer.certificatePem());
        Path certificate = Files.writeString(rig.path("n.crt"), own.certificatePem());
        Path key = Files.writeString(rig.path("n.key"), own.keyPem());
        List<CoordinationBuilder> all = IntStream.range(0, 3)
                .mapToObj(
                        i -> instance(i, list(2)).node(node -> node.tls(PeerTls.ofFiles(certificate, key, authority))))
                .toList();

        Coordination closed = start(all.get(0));
        assertNoClientPort();
        assertThatThrownBy(all.get(2)::start).hasMessageContaining("set clientTls on all instances");
        closed.close();

        List<Coordination> started = new ArrayList<>();
        for (CoordinationBuilder builder : all) {
            started.add(start(builder.clientTls(RemoteTls.mutual(certificate, key, authority))));
        }
        assertThat(nextId(started.get(started.size() - 1))).isOne();
    }

    @Test
    void wrongSettingsFailAtTheStartAndLeaveNothingOpen() throws Exception {
        assertThatThrownBy(instance(0, list(1)).alone()::start).hasMessageContaining("alone contradicts members");
        assertThatThrownBy(instance(0, list(1)).self(1, address(0))::start).hasMessageContaining("Cannot combine");
        assertThatThrownBy(instance(0, list(2)).members(list(2))::start).hasMessageContaining("MemberList.self");
        assertThatThrownBy(Coordination.builder().members(address(0))::start).hasMessageContaining("directory(path)");
        assertThatThrownBy(instance(0, list(1)).clientPortOffset(65_000)::start).hasMessageContaining("or 0");
        assertThatThrownBy(instance(1, list(1)).clientPortOffset(0)::start)
                .hasMessageContaining("set clientPortOffset");

        assertThat(nextId(start(instance(0, list(1)).clientPortOffset(0)))).isOne();
        assertNoClientPort();
    }

    @Test
    void aClientAtTheAddressOfAVoterIsNotReadyUntilThatIsRemoved() throws Exception {
        Coordination first = start(instance(0, list(3)));
        start(instance(1, list(3)));
        try (Coordination third = start(instance(2, list(3)))) {
            nextId(third);
        }
        Coordination client = start(instance(2, list(2)));
        until(() -> String.valueOf(client.status().problem()).contains("has a voter at " + address(2)));
        first.close();
        start(instance(0, list(2).removing(List.of(address(2)))));
        assertThat(nextId(client)).isEqualTo(2);
    }

    @Test
    void aRecoveryNeedsNoRestartAndEndsAllLeases() throws Exception {
        Coordination survivor = start(instance(0, list(2)));
        Coordination lost =
                start(instance(1, list(2)).requestTimeout(Duration.ofSeconds(1)).gracePeriod(Duration.ZERO));
        nextId(survivor);
        lost.lock("orders").lock();
        assertThat(survivor.claims("lock/")).hasSize(1);
        lost.node().orElseThrow().close();
        Matcher file = Pattern.compile("RECOVER-\\w+").matcher("");
        until(() -> file.reset(String.valueOf(status(survivor).waitingFor())).find());
        Files.createFile(rig.path("data0").resolve(file.group()));
        until(() -> status(survivor).ready());

        assertThat(survivor.claims("lock/")).isEmpty();
        assertThat(survivor.counter("ids").get()).isOne();
        assertThat(survivor.lock("orders").tryLock())
                .as("the previous holder can still be valid")
                .isFalse();
    }
}
