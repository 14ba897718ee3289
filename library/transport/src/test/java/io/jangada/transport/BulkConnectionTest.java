package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.OutgoingFrame;
import io.jangada.transport.wire.RefusalReason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Snapshots use a separate connection, which is open only while it is needed. */
@Timeout(120)
class BulkConnectionTest {
    private static final GroupId GROUP = GroupId.FIRST;
    private static final int CHUNK = 1 << 20;

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final ServerSocket server = listen();
    private final Recorder receiver = new Recorder();

    private static ServerSocket listen() {
        try {
            ServerSocket socket = new ServerSocket();
            socket.setReceiveBufferSize(16 << 10);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            socket.setSoTimeout(60_000);
            return socket;
        } catch (IOException e) {
            throw new IllegalStateException("no free port: " + e.getMessage(), e);
        }
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    private static Message chunk(int number) {
        byte[] bytes = new byte[CHUNK];
        bytes[0] = (byte) number;
        SnapshotMeta meta = new SnapshotMeta(9, 1, new MembershipAt(0, Membership.ofVoters(N1, N2)), 1L << 40, 7);
        return new SnapshotRequest(N1, N2, 1, meta, (long) number * CHUNK, bytes);
    }

    private static Message heartbeat(long round) {
        return new HeartbeatRequest(N1, N2, 1, round, 0);
    }

    @Test
    void snapshotsAndTheirAnswersArrive() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at2 = new Recorder();
        TransportTiming timing = Net.TIMING.withBulkIdleMillis(1_000);
        try (TcpTransport t1 = TcpTransport.start(Net.config(N1, addresses).withTiming(timing));
                TcpTransport t2 = TcpTransport.start(Net.config(N2, addresses))) {
            t1.register(GROUP, receiver);
            t2.register(GROUP, at2);
            assertThat(receiver.nextConnected()).isEqualTo(N2);
            assertThat(at2.nextConnected()).isEqualTo(N1);
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 3; i++) {
                    t1.send(GROUP, chunk(i));
                }
                for (int i = 0; i < 3; i++) {
                    assertThat(at2.nextMessage()).isEqualTo(chunk(i));
                }
                Message answer = new SnapshotResponse(N2, N1, 1, 9, 7, SnapshotOutcome.WANTS_MORE, 3);
                t2.send(GROUP, answer);
                assertThat(receiver.nextMessage()).isEqualTo(answer);
                assertThat(log.await("for a snapshot")).contains("node 1 connected from");
                assertThat(log.await("connection of node 1")).as("idle").contains("ended: closed by the peer");
            }
            assertThat(t2.stats().connectionsAccepted()).isEqualTo(3);
            assertThat(t2.stats().connectionsOpened()).isEqualTo(1);
            assertThat(t1.stats().dropped() + t2.stats().dropped()).isZero();
        }
    }

    /** The peer does not read its snapshots: their queue is limited, and heartbeats are not delayed. */
    @Test
    void heartbeatsDoNotWaitForSnapshots() throws Exception {
        TransportLimits limits = new TransportLimits(2 * CHUNK, 32L << 20, 8L << 20, 8, 8);
        TransportConfig config = Net.config(N1, Map.of(N2, Net.at(server.getLocalPort())))
                .withTiming(TransportTiming.ofMillis(30_000, 10, 100, 120_000))
                .withLimits(limits);
        try (TcpTransport node = TcpTransport.start(config);
                RawPeer messages = new RawPeer(server.accept())) {
            node.register(GROUP, receiver);
            assertThat(messages.readGreeting().kindCode()).isZero();
            messages.acceptGreeting();
            assertThat(receiver.nextConnected()).isEqualTo(N2);
            node.send(GROUP, chunk(0));
            try (RawPeer bulk = new RawPeer(server.accept())) {
                assertThat(bulk.readGreeting().kindCode()).isEqualTo(1);
                bulk.acceptGreeting();
                // The first piece arrives, so the connection is ready. After that, nothing reads from it.
                bulk.readExactly(1);
                int beats = 200;
                for (int i = 1; i <= beats; i++) {
                    node.send(GROUP, chunk(i));
                    byte[] expected =
                            OutgoingFrame.extensible(GROUP, heartbeat(i)).toBytes();
                    node.send(GROUP, heartbeat(i));
                    assertThat(messages.readExactly(expected.length)).isEqualTo(expected);
                }
                TransportStats stats = node.stats();
                assertThat(stats.droppedQueueFull()).isGreaterThan(100);
                // Up to 7 pieces wait for the thread of the connection, and 7 in its queue: each holds less than 8 MiB.
                assertThat(stats.dropped() + stats.sentMessages()).isGreaterThanOrEqualTo(1 + 2L * beats - 14);
            }
        }
    }

    @Test
    void piecesWithoutAConnectionAreDroppedAndLaterOnesRetry() throws Exception {
        TransportConfig config = Net.config(N1, Map.of(N2, Net.at(server.getLocalPort())));
        try (TcpTransport node = TcpTransport.start(config);
                RawPeer messages = new RawPeer(server.accept())) {
            node.register(GROUP, receiver);
            messages.readGreeting();
            messages.acceptGreeting();
            assertThat(receiver.nextConnected()).isEqualTo(N2);
            node.send(GROUP, chunk(1));
            try (RawPeer bulk = new RawPeer(server.accept())) {
                Greeting greeting = bulk.readGreeting();
                bulk.send(GreetingAnswer.refused(RefusalReason.UNKNOWN_KIND, "nothing of the kind")
                        .encode());
                assertThat(greeting.sender()).isEqualTo(N1);
                assertThat(bulk.awaitEnd()).isZero();
            }
            assertThat(log.await("cannot open a connection for snapshots to node 2"))
                    .startsWith("WARN")
                    .contains("refused with reason 2: nothing of the kind");
            assertThat(node.stats().droppedNotConnected()).isEqualTo(1);
            server.setSoTimeout(20);
            try (RawPeer bulk = acceptAfterSending(node)) {
                assertThat(bulk.readGreeting().kindCode()).isEqualTo(1);
                bulk.acceptGreeting();
                assertThat(bulk.readExactly(23)[22]).isEqualTo((byte) 15);
            }
            node.send(GROUP, heartbeat(1));
            byte[] expected = OutgoingFrame.extensible(GROUP, heartbeat(1)).toBytes();
            assertThat(messages.readExactly(expected.length)).isEqualTo(expected);
        }
    }

    /** Pieces are dropped in the pause after a failure, so this repeats them, like a leader. */
    private RawPeer acceptAfterSending(TcpTransport node) throws IOException {
        while (true) {
            node.send(GROUP, chunk(2));
            try {
                return new RawPeer(server.accept());
            } catch (java.net.SocketTimeoutException stillPausing) {
                assertThat(node.stats().droppedNotConnected()).isPositive();
            }
        }
    }
}
