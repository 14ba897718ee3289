package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static io.jangada.transport.Net.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.model.NodeId;
import io.jangada.transport.tls.TlsFolder;
import io.jangada.transport.x509.KeyedCertificate;
import io.jangada.transport.x509.RevocationLists;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes whose certificates are replaced while they exchange messages. */
@Timeout(120)
class ChangedCertificatesTest {
    private static final GroupId GROUP = GroupId.FIRST;
    private static final List<NodeId> NODES = List.of(N1, N2, N3);
    private static final int MESSAGES = Boolean.getBoolean("jangada.long") ? 1_000 : 50;
    private static final String HOST = "127.0.0.1";

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Path folder;
    private final Map<NodeId, InetSocketAddress> addresses;
    private final Map<NodeId, TcpTransport> transports = new HashMap<>();
    private final Map<NodeId, Recorder> receivers = new HashMap<>();
    private long round;

    ChangedCertificatesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.addresses = Net.freeAddresses(N1, N2, N3);
    }

    @AfterEach
    void close() {
        transports.values().forEach(TcpTransport::close);
    }

    private TlsFolder folderOf(NodeId node) throws IOException {
        return new TlsFolder(Files.createDirectories(folder.resolve(node.toString())));
    }

    private void start(NodeId node) throws IOException {
        Path own = folder.resolve(node.toString());
        PeerTls tls = PeerTls.ofFiles(own.resolve("own.crt"), own.resolve("own.key"), own.resolve("ca.crt"))
                .withRevocations(own.resolve("ca.crl"));
        TcpTransport transport = TcpTransport.start(Net.forTls(node, addresses), tls);
        Recorder receiver = new Recorder();
        transport.register(GROUP, receiver);
        transports.put(node, transport);
        receivers.put(node, receiver);
    }

    private void startAll() throws Exception {
        for (NodeId node : NODES) {
            start(node);
        }
        for (Recorder receiver : receivers.values()) {
            receiver.nextConnected();
            receiver.nextConnected();
        }
    }

    /** Sends many messages between all nodes and checks that each arrives. */
    private void exchange() throws Exception {
        for (NodeId from : NODES) {
            for (NodeId to : NODES) {
                for (int i = 0; !from.equals(to) && i < MESSAGES; i++) {
                    HeartbeatRequest message = new HeartbeatRequest(from, to, 1, ++round, 0);
                    of(transports, from).send(GROUP, message);
                    assertThat(of(receivers, to).nextMessage()).isEqualTo(message);
                }
            }
        }
    }

    private static <T> T of(Map<NodeId, T> values, NodeId node) {
        T value = values.get(node);
        assertThat(value).isNotNull();
        return Objects.requireNonNull(value);
    }

    private void awaitChange() throws Exception {
        for (int i = 0; i < NODES.size(); i++) {
            log.await("read the changed TLS files");
        }
    }

    @Test
    void onlyTheRemovalOfAnAuthorityEndsItsConnections() throws Exception {
        KeyedCertificate before = TlsFolder.authority("first CA");
        KeyedCertificate after = TlsFolder.authority("second CA");
        KeyedCertificate unused = before.issue(TlsFolder.peer("unused", HOST));
        for (NodeId node : NODES) {
            folderOf(node).write(before.issue(TlsFolder.peer("node " + node, HOST)), before);
            folderOf(node).write("ca.crl", RevocationLists.pem(before, unused.certificate()));
        }
        startAll();
        for (NodeId node : NODES) {
            folderOf(node).write("ca.crt", before.certificatePem() + after.certificatePem());
        }
        exchange();
        awaitChange();
        for (NodeId node : NODES) {
            folderOf(node).write(after.issue(TlsFolder.peer("node " + node, HOST)), before, after);
        }
        exchange();
        awaitChange();
        exchange();
        for (TcpTransport transport : transports.values()) {
            assertThat(transport.stats().connectionsOpened()).isEqualTo(2);
            assertThat(transport.stats().dropped()).isZero();
        }

        folderOf(N1).write("ca.crt", after.certificatePem());
        log.awaitAny("lost the connection to node 3", "has been removed");
        log.awaitAny("connection of node 3 from", "has been removed");
        // The nodes connect again with their new certificates.
        for (NodeId node : List.of(N1, N1, N2, N3)) {
            of(receivers, node).nextConnected();
        }
        exchange();
    }

    @Test
    void aRevokedNodeLosesItsConnections() throws Exception {
        KeyedCertificate authority = TlsFolder.authority("CA");
        KeyedCertificate third = authority.issue(TlsFolder.peer("node 3", HOST));
        KeyedCertificate unused = authority.issue(TlsFolder.peer("unused", HOST));
        for (NodeId node : NODES) {
            folderOf(node)
                    .write(node.equals(N3) ? third : authority.issue(TlsFolder.peer("node " + node, HOST)), authority);
            folderOf(node).write("ca.crl", RevocationLists.pem(authority, unused.certificate()));
        }
        startAll();
        folderOf(N1).write("ca.crl", RevocationLists.pem(authority, unused.certificate(), third.certificate()));
        log.awaitAny("lost the connection to node 3", "has been revoked");
        log.awaitAny("connection of node 3 from", "has been revoked");
        log.awaitAny("cannot connect to node 1", "has been revoked");
        assertThat(of(transports, N2).stats().connectionsOpened()).isEqualTo(2);
    }
}
