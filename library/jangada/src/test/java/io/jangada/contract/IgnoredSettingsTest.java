package io.jangada.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.HostBuilder;
import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.RaftHost;
import io.jangada.rig.RealRig;
import io.jangada.transport.PeerTls;
import io.jangada.transport.Secrets;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A setting that another one contradicts or disables fails the start, before the node has a folder. */
@Timeout(120)
final class IgnoredSettingsTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final PeerTls tls = PeerTls.ofFiles(rig.path("n.crt"), rig.path("n.key"), rig.path("ca.crt"));

    private void assertNodeFails(UnaryOperator<Jangada<String>> change, String... words) {
        Jangada<String> listed = rig.listed(1, MemberList.of(rig.addresses(1)), new WordList());
        for (Jangada<String> builder : List.of(rig.node(1, new WordList()), listed)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> rig.start(change.apply(builder)))
                    .withMessageContainingAll(words);
        }
        assertThat(rig.path("n1")).doesNotExist();
    }

    private void assertHostFails(UnaryOperator<HostBuilder> change, String... words) {
        assertThatIllegalStateException()
                .isThrownBy(() -> rig.start(change.apply(rig.host(1))))
                .withMessageContainingAll(words);
        assertThat(rig.path("host1")).doesNotExist();
    }

    @Test
    void aFolderExcludesMemory() {
        assertNodeFails(Jangada::inMemory, "directory()", "inMemory()");
        assertNodeFails(node -> node.inMemory().directory(rig.path("n1")), "directory()", "inMemory()");
        assertHostFails(HostBuilder::inMemory, "directory()", "inMemory()");
    }

    @Test
    void aLocalNetworkHasNoSockets() {
        assertNodeFails(node -> node.tls(tls), "network()", "Remove tls()");
        assertNodeFails(node -> node.listen("127.0.0.1:0"), "network()", "Remove listen()");
        assertNodeFails(node -> node.alsoListen("127.0.0.1:0"), "network()", "Remove alsoListen()");
        assertNodeFails(node -> node.transport(TcpTransport::start), "network()", "transport()");
        assertHostFails(host -> host.tls(tls), "network()", "Remove tls()");
        assertHostFails(host -> host.listen("127.0.0.1:0"), "network()", "Remove listen()");
    }

    @Test
    void aCustomPartReplacesTheSettingsOfTheBuiltInOne() {
        assertNodeFails(
                node -> node.diskReserve(1).logStore(owner -> {
                    throw new IOException("opened");
                }),
                "logStore()",
                "Remove diskReserve()");
        assertNodeFails(
                node -> node.retainedSnapshots(5).snapshotStore(owner -> {
                    throw new IOException("opened");
                }),
                "snapshotStore()",
                "Remove retainedSnapshots()");
        Jangada<String> custom = Jangada.builder(new WordList())
                .self(1, "127.0.0.1:0")
                .inMemory()
                .transport(TcpTransport::start)
                .alsoListen("127.0.0.1:0");
        assertThatIllegalStateException()
                .isThrownBy(() -> rig.start(custom))
                .withMessageContainingAll("transport()", "Remove alsoListen()");
    }

    @Test
    void aTransportThatChecksNoPeersLeavesTheSecretToTheServers() throws IOException {
        Path secret = rig.path("group.secret");
        Secrets.create(secret);
        Jangada<String> custom = Jangada.builder(new WordList())
                .self(1, "127.0.0.1:0")
                .inMemory()
                .transport(new CuttableNetwork())
                .secret(secret);
        assertThatIllegalStateException()
                .isThrownBy(() -> rig.start(custom))
                .withMessageContainingAll("peersProveCredential()", "RemoteServer", "AdminServer");
    }

    @Test
    void theClockDriftNeedsLeaseReads() throws IOException {
        assertNodeFails(node -> node.clockDriftPercent(20), "leaseReads(true)", "remove clockDriftPercent()");
        RaftHost host = rig.start(rig.host(1).clockDriftPercent(20));
        Jangada<String> group = host.group(RealRig.GROUP, new WordList()).clockDriftPercent(30);
        assertThatIllegalStateException().isThrownBy(group::start).withMessageContaining("leaseReads(true)");
        // The value of the host is only a default for the groups that have lease reads.
        host.group(RealRig.GROUP, new WordList()).start();
    }
}
