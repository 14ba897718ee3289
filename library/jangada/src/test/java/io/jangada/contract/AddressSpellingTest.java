package io.jangada.contract;

import static io.jangada.contract.MovedMemberTest.awaitReady;
import static io.jangada.contract.MovedMemberTest.machine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.ports.FreePorts;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Equal IP addresses are equal in any spelling. The groups run on a network in memory, so their addresses are only
 * names.
 */
@Timeout(60)
class AddressSpellingTest {
    private static final List<String> SHORT = List.of("[fd00::2]:7000", "[fd00::10]:7000", "[fd00::3]:7000");

    /** Its texts have another order. */
    private static final List<String> LONG =
            List.of("[FD00:0:0:0:0:0:0:0002]:7000", "[fd00:0:0:0:0:0:0:0010]:7000", "[fd00:0:0:0:0:0:0:0003]:7000");

    @RegisterExtension
    final RealRig rig = RealRig.local();

    @ParameterizedTest
    @CsvSource({
        "[fd00::1]:7000, [fd00:0:0:0:0:0:0:1]:7000",
        "[fd00:0::a]:7000, [FD00::000A]:07000",
        "[fd00::1]:7000, fd00::1:7000",
        "[fe80::1%eth0]:7000, [fe80:0::1%eth0]:7000",
        "10.0.0.1:7000, [::ffff:10.0.0.1]:7000",
        "10.0.0.1:7000, 10.000.0.01:7000"
    })
    void aListKeepsItsSpellingAndAcceptsEachOther(String listed, String other) throws IOException {
        MemberList list = MemberList.of(List.of(listed));
        assertThat(list.addresses()).containsExactly(listed);
        assertThat(list.self(other).findSelf()).contains(listed);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MemberList.of(List.of(listed, other)))
                .withMessageContaining("each address once");
        assertThatIllegalArgumentException().isThrownBy(() -> list.removing(List.of(other)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[fe80::1%eth1]:7000", "[fe80::1%eth0]:7001", "[fe80::10%eth0]:7000"})
    void anotherZonePortOrNumberIsAnotherAddress(String other) throws IOException {
        assertThat(MemberList.of(List.of("[fe80::1%eth0]:7000")).self(other).findSelf())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"fd00::1", "::1", "[fd00::1]", "fd00::a", "fd00::1:2", "fd00:0:0:0:0:0:0:1", "fd00::7000"})
    void anIpv6AddressWithoutAPortIsRejected(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MemberList.of(List.of(address)))
                .withMessageContainingAll(address, "[fd00::1]:7000");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Jangada.builder(machine()).self(1, address))
                .withMessageContainingAll(address, "[fd00::1]:7000");
    }

    /** These names are equal without a lookup. */
    @ParameterizedTest
    @ValueSource(strings = {"Shop-2.peers", "shop-2", "shop-2.peers.", "shop-2.peers.prod.svc.cluster.local."})
    void anotherSpellingOfAMembersNameIsRecognized(String host) throws IOException {
        assertThat(MemberList.of(SHORT).self(host + ":7000").findSelfAmong(List.of("shop-2.peers:7000")))
                .contains("shop-2.peers:7000");
    }

    @Test
    void anInstanceWithAnotherPortIsAClientOnlyWhileTheMemberOfItsMachineRuns() throws IOException {
        List<String> addresses = FreePorts.addresses(2);
        List<String> member = addresses.subList(0, 1);
        MemberList list = MemberList.of(member).self(addresses.get(1));
        assertThat(list.findSelfAmong(member)).contains(member.get(0));
        rig.start(Jangada.builder(machine()).self(1, member.get(0)).inMemory());
        assertThat(list.findSelfAmong(member)).isEmpty();
    }

    private RaftNode<Long> startListed(List<String> list, String self, Path folder) throws IOException {
        return rig.start(rig.connect(Jangada.builder(machine()))
                .members(MemberList.of(list).self(self))
                .directory(folder));
    }

    @Test
    void instancesWithDifferentSpellingsFormAndHealOneGroup(@TempDir Path folder) throws Exception {
        List<RaftNode<Long>> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(startListed(i == 1 ? LONG : SHORT, LONG.get(i), folder.resolve("n" + i)));
        }
        awaitReady(nodes);

        nodes.get(0).close();
        nodes.set(0, startListed(LONG, LONG.get(0), folder.resolve("n0")));
        awaitReady(nodes);
        nodes.get(2).close();
        nodes.set(2, startListed(LONG, LONG.get(2), folder.resolve("empty")));
        awaitReady(nodes);

        // Older releases compare the texts, so the stored spelling must stay.
        assertThat(nodes.get(2).status().raft().currentMembership().info().values())
                .map(MemberInfo::address)
                .containsExactlyInAnyOrder(SHORT.get(0), LONG.get(1), SHORT.get(2));
    }

    @Test
    void aNodeWithAnIdHasNotMovedIfOnlyItsSpellingChanges(@TempDir Path folder) throws Exception {
        List<RaftNode<Long>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(startWithId(id, SHORT, folder));
        }
        awaitReady(nodes);
        nodes.get(2).close();
        awaitReady(List.of(startWithId(3, LONG, folder)));
    }

    private RaftNode<Long> startWithId(int id, List<String> addresses, Path folder) throws IOException {
        Jangada<Long> builder = rig.connect(Jangada.builder(machine())).self(id, addresses.get(id - 1));
        IntStream.rangeClosed(1, addresses.size())
                .filter(peer -> peer != id)
                .forEach(peer -> builder.peer(peer, addresses.get(peer - 1)));
        return rig.start(builder.directory(folder.resolve("n" + id)));
    }
}
