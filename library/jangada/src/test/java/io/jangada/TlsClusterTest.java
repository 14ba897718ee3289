package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.jangada.ports.TestCertificate;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class TlsClusterTest {
    private static final TestCertificate AUTHORITY = TestCertificate.authority("Test CA");

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final List<RaftNode<String>> nodes = new ArrayList<>();
    private int written;

    private PeerTls tls(int node) throws IOException {
        TestCertificate own = AUTHORITY.issue("node " + (node + 1));
        return PeerTls.ofFiles(
                Files.writeString(rig.path(node + ".crt"), own.certificatePem()),
                Files.writeString(rig.path(node + ".key"), own.keyPem()),
                Files.writeString(rig.path("ca.crt"), AUTHORITY.certificatePem()));
    }

    private RaftNode<String> start(int node, @Nullable PeerTls tls) throws IOException {
        Jangada<String> builder = rig.member(node + 1, 3, new Lines());
        return rig.start(tls == null ? builder.insecure() : builder.tls(tls));
    }

    /** Makes another node the leader, and restarts this one. */
    private void restart(int node, @Nullable PeerTls tls) throws Exception {
        int leader = (node + 1) % 3;
        for (RaftNode<String> each : nodes) {
            if (each.status().raft().leads() && each != nodes.get(leader)) {
                each.transferLeadership(NodeId.of(leader + 1), Duration.ofMinutes(1))
                        .get(60, TimeUnit.SECONDS);
            }
        }
        nodes.get(node).close();
        write(leader);
        nodes.set(node, start(node, tls));
        StableLeader.await(nodes);
        write(node);
        write(leader);
        write((node + 2) % 3);
    }

    private void write(int node) throws Exception {
        CompletableFuture<String> number = nodes.get(node).propose("line".getBytes(StandardCharsets.UTF_8));
        assertThat(number.get(60, TimeUnit.SECONDS)).isEqualTo(Integer.toString(++written));
    }

    @Test
    void aRunningGroupMovesFromPlainTextToTls() throws Exception {
        for (int node = 0; node < 3; node++) {
            nodes.add(start(node, null));
        }
        StableLeader.await(nodes);
        write(0);
        for (int node = 0; node < 3; node++) {
            restart(node, tls(node).withPlainText(true));
        }
        for (int node = 0; node < 3; node++) {
            restart(node, tls(node));
        }
        nodes.get(2).close();
        nodes.set(2, start(2, null));
        assertThatThrownBy(() ->
                        nodes.get(2).propose(new byte[1], Duration.ofSeconds(2)).get(60, TimeUnit.SECONDS))
                .hasMessageContaining("leader");
        write(0);
    }
}
