package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.Protection;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.RefusalReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node connects to a peer that is slow, silent, faulty, or another program. The test plays the peer. */
@Timeout(120)
class OutgoingConnectionTest {
    private static final String WORDS_OF_0_7_0 =
            "groups witnesses restores batches replicas applied histories digests ordered extensible";

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final ServerSocket server = listen();
    private final Recorder receiver = new Recorder();

    private static ServerSocket listen() {
        try {
            ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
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

    private TcpTransport start(TransportTiming timing, TransportLimits limits) throws IOException {
        return start(timing, limits, NetThreads.epollAvailable());
    }

    private TcpTransport start(TransportTiming timing, TransportLimits limits, boolean epoll) throws IOException {
        TransportConfig config = Net.config(N1, Map.of(N2, Net.at(server.getLocalPort())))
                .withTiming(timing)
                .withLimits(limits);
        TcpTransport transport = TcpTransport.start(config, null, epoll);
        transport.register(GroupId.FIRST, receiver);
        return transport;
    }

    private TcpTransport start() throws IOException {
        return start(Net.TIMING, TransportLimits.DEFAULT);
    }

    private RawPeer accept() throws Exception {
        RawPeer peer = new RawPeer(server.accept());
        Greeting greeting = peer.readGreeting();
        assertThat(greeting.address()).startsWith("127.0.0.1:");
        assertThat(greeting).isEqualTo(new Greeting(0, Net.CLUSTER, N1, N2, 0, greeting.address()));
        return peer;
    }

    /** The texts are those of the releases 0.1.0, 0.2.0 and 0.7.0. */
    @ParameterizedTest
    @ValueSource(strings = {"", "groups witnesses 1=7", WORDS_OF_0_7_0})
    void aPeerBeforeTheLastReleaseIsRefusedInBothDirectionsUntilItsUpgrade(String words) throws Exception {
        String advice = "Upgrade to 0.8.0 first, or stop all members";
        byte[] greeting = RawPeer.greeting(0, Net.CLUSTER.value(), N2, N1);
        try (TcpTransport node = start();
                RawPeer early = RawPeer.connect(node.localAddress()).send(greeting);
                RawPeer old = accept()) {
            assertThat(early.reply().isAccepted()).isTrue();
            old.send(new GreetingAnswer(3, 0, 0, words).encode());
            assertThat(log.await("cannot connect to node 2")).contains(advice, "members of 0.9.0 with 0.8.0");
            early.send(PeerFrames.encode(GroupId.FIRST, new HeartbeatRequest(N2, N1, 1, 1, 0)));
            assertThat(early.awaitEnd()).isZero();
            try (RawPeer late = RawPeer.connect(node.localAddress()).send(greeting)) {
                assertThat(late.reply().text()).contains(advice);
            }
            assertThat(receiver.waiting()).isZero();

            try (RawPeer upgraded = accept()) {
                upgraded.send(new GreetingAnswer(3, 0, 0, WORDS_OF_0_7_0 + " release=8").encode());
                assertThat(receiver.nextConnected()).isEqualTo(N2);
                try (RawPeer again = RawPeer.connect(node.localAddress()).send(greeting)) {
                    assertThat(again.reply().isAccepted()).isTrue();
                }
            }
        }
    }

    @Test
    void aRefusalIsLoggedWithItsReason() throws Exception {
        try (TcpTransport node = start();
                RawPeer peer = accept()) {
            peer.send(GreetingAnswer.refused(RefusalReason.WRONG_RECEIVER, "another node answers here")
                    .encode());
            assertThat(log.await("cannot connect to node 2 at 127.0.0.1:"))
                    .startsWith("WARN")
                    .contains("refused with reason 4: another node answers here", "trying again");
            assertThat(peer.awaitEnd()).isZero();
            accept().close();
            assertThat(node.stats().connectionsOpened()).isZero();
            assertThat(node.stats().connectFailures()).isPositive();
        }
    }

    @Test
    void nodesOfDifferentClustersRefuseEachOther() throws Exception {
        Map<io.jangada.core.model.NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        TransportConfig other = TransportConfig.of(
                        new ClusterId(0xD2), N2, addresses.getOrDefault(N2, Net.at(0)), addresses)
                .withTiming(Net.TIMING);
        try (TcpTransport t1 = TcpTransport.start(Net.config(N1, addresses));
                TcpTransport t2 = TcpTransport.start(other.withProtection(Protection.NONE))) {
            String text = "it is node 2 of cluster d2, but node 1 belongs to cluster c1";
            log.awaitAny("WARN refused a connection from", text);
            log.awaitAny("WARN cannot connect to node 1", text);
            log.awaitAny(
                    "WARN refused a connection from", "it is node 1 of cluster c1, but node 2 belongs to cluster d2");
            log.awaitAny(
                    "WARN cannot connect to node 2", "it is node 1 of cluster c1, but node 2 belongs to cluster d2");
            assertThat(t1.stats().connectionsOpened() + t2.stats().connectionsOpened())
                    .isZero();
        }
    }

    @Test
    void anInvalidAnswerIsAFailure() throws Exception {
        try (TcpTransport node = start();
                RawPeer peer = accept()) {
            peer.send("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(log.await("cannot connect to node 2")).contains("48545450 are not the answer of a node");
            assertThat(peer.awaitEnd()).isZero();
            assertThat(node.stats().connectionsOpened()).isZero();
        }
    }

    @Test
    void aPeerThatDoesNotAnswerIsTriedAgain() throws Exception {
        try (TcpTransport node = start(TransportTiming.ofMillis(1_500, 10, 50, 30_000), TransportLimits.DEFAULT);
                RawPeer first = accept()) {
            assertThat(log.await("cannot connect to node 2")).contains("did not answer the greeting within 1500 ms");
            assertThat(first.awaitEnd()).isZero();
            try (RawPeer second = accept()) {
                second.acceptGreeting();
                assertThat(receiver.nextConnected()).isEqualTo(N2);
                assertThat(log.await("connected to node 2")).contains("failed attempts in ");
            }
            assertThat(node.stats().connectionsOpened()).isEqualTo(1);
        }
    }

    @Test
    void aPeerThatSendsAfterItsAnswerIsDisconnected() throws Exception {
        try (TcpTransport node = start();
                RawPeer peer = accept()) {
            peer.acceptGreeting();
            assertThat(receiver.nextConnected()).isEqualTo(N2);
            peer.send(new byte[] {1});
            assertThat(log.await("lost the connection to node 2")).contains("the peer sent bytes after its answer");
            assertThat(peer.awaitEnd()).isZero();
            assertThat(node.stats().connectionsOpened()).isEqualTo(1);
        }
    }

    /**
     * If a peer accepts the connection but never reads, senders do not block, the memory is limited, and the connection
     * is closed after a timeout.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPeerThatNeverReadsDoesNotBlockSenders(boolean epoll) throws Exception {
        // More than the buffers of the kernel can hold at both ends.
        long queue = 32L << 20;
        server.setReceiveBufferSize(16 << 10);
        Message append = new AppendRequest(N1, N2, 1, 0, 0, List.of(Entry.command(1, 1, new byte[64 << 10])), 0);
        try (TcpTransport node = start(
                        TransportTiming.ofMillis(30_000, 10, 50, 300),
                        new TransportLimits(1 << 20, queue, 8),
                        epoll && NetThreads.epollAvailable());
                RawPeer peer = accept()) {
            peer.acceptGreeting();
            assertThat(receiver.nextConnected()).isEqualTo(N2);
            int sends = 3_000;
            for (int i = 0; i < sends; i++) {
                node.send(GroupId.FIRST, append);
            }
            assertThat(node.stats().droppedQueueFull()).isPositive();
            String lost = log.await("lost the connection to node 2");
            if (epoll) {
                assertThat(lost)
                        .as("either the kernel or the transport notices it first")
                        .containsAnyOf("timed out", "accepted no bytes for 300 ms");
            } else {
                assertThat(lost).contains("accepted no bytes for 300 ms");
            }
            try (RawPeer again = accept()) {
                again.acceptGreeting();
                assertThat(receiver.nextConnected()).isEqualTo(N2);
                node.send(GroupId.FIRST, new HeartbeatRequest(N1, N2, 1, 1, 0));
                assertThat(again.readExactly(4)).containsExactly(0, 0, 0, 0x3b);
            }
            TransportStats stats = node.stats();
            assertThat(stats.sentMessages() + stats.dropped()).isEqualTo(sends + 1L);
        }
    }

    /**
     * On a slow link, one large message can take longer than the timeout for a dead peer. The connection must stay open
     * while bytes are accepted.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPeerThatReadsSlowlyKeepsItsConnection(boolean epoll) throws Exception {
        assumeTrue(!epoll || NetThreads.epollAvailable());
        int size = 16 << 20;
        server.setReceiveBufferSize(16 << 10);
        Message large = new AppendRequest(N1, N2, 1, 0, 0, List.of(Entry.command(1, 1, new byte[size])), 0);
        ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor();
        try (TcpTransport node = start(
                        TransportTiming.ofMillis(30_000, 10, 50, 2_000),
                        new TransportLimits(2 * size, 4L * size, 8),
                        epoll);
                RawPeer peer = accept()) {
            peer.acceptGreeting();
            assertThat(receiver.nextConnected()).isEqualTo(N2);
            node.send(GroupId.FIRST, large);
            node.send(GroupId.FIRST, large);
            // With epoll, the link may need more than the timeout for the buffer of the kernel.
            int piece = (epoll ? 16 : 192) << 10;
            CountDownLatch left = new CountDownLatch(170);
            Future<?> reading = reader.scheduleAtFixedRate(
                    () -> {
                        try {
                            peer.readExactly(piece);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                        left.countDown();
                    },
                    0,
                    40,
                    TimeUnit.MILLISECONDS);
            boolean readAll = left.await(60, TimeUnit.SECONDS);
            reading.cancel(false);
            assertThat(readAll).as("all arrives; log: " + log.lines()).isTrue();
            assertThat(log.lines()).noneMatch(line -> line.contains("lost the connection"));
        } finally {
            reader.shutdownNow();
        }
    }

    @Test
    void aPeerSeemsDeadOnlyWithoutConnectionsInBothDirections() throws Exception {
        try (TcpTransport node = start();
                RawPeer incoming = RawPeer.connect(node.localAddress())) {
            incoming.send(new Greeting(0, Net.CLUSTER, N2, N1, 0, "").encode());
            incoming.readExactly(GreetingAnswer.MIN_BYTES);
            connectAndReset();
            // As during the restart of a proxy, one attempt fails.
            accept().close();
            connectAndReset();
            try (RawPeer last = accept()) {
                assertThat(receiver.unreachable).isEmpty();
                last.acceptGreeting();
                assertThat(receiver.nextConnected()).isEqualTo(N2);
                incoming.sendAndFinish(new byte[0]);
                incoming.awaitEnd();
                server.close();
            }
            assertThat(receiver.unreachable.take()).isEqualTo(N2);
        }
    }

    private void connectAndReset() throws Exception {
        try (RawPeer peer = accept()) {
            peer.acceptGreeting();
            assertThat(receiver.nextConnected()).isEqualTo(N2);
        }
    }
}
