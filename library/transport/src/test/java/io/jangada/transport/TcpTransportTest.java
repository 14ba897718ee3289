package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static io.jangada.transport.Net.N3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class TcpTransportTest {
    private static final GroupId GROUP = GroupId.FIRST;

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private static TcpTransport start(TransportConfig config, MessageReceiver receiver) throws IOException {
        TcpTransport transport = TcpTransport.start(config);
        transport.register(GROUP, receiver);
        return transport;
    }

    private static Message heartbeat(NodeId from, NodeId to, long round) {
        return new HeartbeatRequest(from, to, 1, round, 0);
    }

    @Test
    void onlyAnUnplannedEndOfANetworkThreadIsReported() throws Exception {
        Recorder closed = new Recorder();
        start(Net.config(N1, Net.freeAddresses(N1)), closed).close();
        assertThat(closed.failure).isNotDone();

        Recorder running = new Recorder();
        try (TcpTransport transport = start(Net.config(N1, Net.freeAddresses(N1)), running)) {
            transport.executor().shutdown();
            assertThat(running.failure.get()).hasMessageContaining("network thread");

            Recorder later = new Recorder();
            transport.register(new GroupId(9), later);
            assertThat(later.failure).isDone();
        }
    }

    @Test
    void peersGetTimeToConnectFromTheStartAndAgainFromTheFirstConnection() throws Exception {
        // The pause is much longer than a start, which would otherwise hide a delay that is too short.
        TransportTiming timing = TransportTiming.ofMillis(3_000, 20, 600_000, 5_000);
        long pauseNanos = timing.backoffMaxNanos();
        BlockingQueue<Long> reports = new LinkedBlockingQueue<>();
        long startNanos = System.nanoTime();
        try (TcpTransport transport =
                        TcpTransport.start(Net.config(N1, Net.freeAddresses(N1)).withTiming(timing));
                Socket peer = new Socket()) {
            transport.reportReachedBy(reports::add);
            assertThat(reports.remove() - startNanos).isGreaterThanOrEqualTo(pauseNanos + pauseNanos / 3);
            assertThat(reports).isEmpty();

            long connectNanos = System.nanoTime();
            peer.connect(transport.localAddress());
            assertThat(reports.take() - connectNanos).isGreaterThanOrEqualTo(2 * pauseNanos);
        }
    }

    @Test
    void aUnixSocketReplacesOnlyTheSocketOfAProcessThatHasEnded(@TempDir Path folder) throws Exception {
        assumeTrue(NetThreads.epollAvailable());
        Path file = folder.resolve("s");
        UnixDomainSocketAddress socket = UnixDomainSocketAddress.of(file);
        TransportConfig config = Net.config(N1, Map.of(N1, new SocketPath(file.toString()).address()));

        Files.writeString(file, "data");
        assertThatThrownBy(() -> TcpTransport.start(config)).isInstanceOf(BindException.class);
        assertThat(file).hasContent("data");
        Files.delete(file);

        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(socket);
            assertThatThrownBy(() -> TcpTransport.start(config)).isInstanceOf(BindException.class);
            SocketChannel.open(socket).close();
        }

        // The JDK leaves the file of a closed socket, as a killed process does.
        assertThat(file).exists();
        TcpTransport restarted = TcpTransport.start(config);
        try (restarted) {
            SocketChannel.open(socket).close();
            assertThatThrownBy(() -> TcpTransport.start(config)).hasMessageContaining("the socket is in use");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesArriveInTheOrderInWhichTheyWereSent(boolean epoll) throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        Recorder at2 = new Recorder();
        boolean available = epoll && NetThreads.epollAvailable();
        try (TcpTransport t1 = TcpTransport.start(Net.config(N1, addresses), null, available);
                TcpTransport t2 = TcpTransport.start(Net.config(N2, addresses), null, available)) {
            t1.register(GROUP, at1);
            t2.register(GROUP, at2);
            assertThat(at1.nextConnected()).isEqualTo(N2);
            assertThat(at2.nextConnected()).isEqualTo(N1);
            int count = 20_000;
            for (int i = 0; i < count; i++) {
                t1.send(GROUP, i % 10 == 0 ? append(i) : heartbeat(N1, N2, i));
            }
            for (int i = 0; i < count; i++) {
                assertThat(at2.nextMessage()).isEqualTo(i % 10 == 0 ? append(i) : heartbeat(N1, N2, i));
            }
            t2.send(GROUP, heartbeat(N2, N1, 5));
            assertThat(at1.nextMessage()).isEqualTo(heartbeat(N2, N1, 5));
            assertThat(t1.stats().sentMessages()).isEqualTo(count);
            assertThat(t1.stats().dropped()).isZero();
            assertThat(t2.stats().receivedBytes()).isEqualTo(t1.stats().sentBytes());
        }
    }

    @Test
    void aMessageWithoutAConnectionIsReportedAsNotSent() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        try (TcpTransport t1 = start(Net.config(N1, addresses), at1)) {
            t1.send(GROUP, heartbeat(N1, N2, 1));
            assertThat(at1.nextNotSent()).isEqualTo(heartbeat(N1, N2, 1));
            t1.send(GROUP, heartbeat(N1, N3, 2));
            assertThat(at1.nextNotSent()).isEqualTo(heartbeat(N1, N3, 2));
        }
    }

    private static Message append(int round) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            entries.add(Entry.command(round + i, 1, new byte[(round * 31 + i * 97) % 5_000]));
        }
        return new AppendRequest(N1, N2, 1, round, 1, entries, 0);
    }

    @Test
    void threeNodesTalkToEachOther() throws Exception {
        List<NodeId> nodes = List.of(N1, N2, N3);
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2, N3);
        List<Recorder> receivers = List.of(new Recorder(), new Recorder(), new Recorder());
        try (TcpTransport t1 = start(Net.config(N1, addresses).withIoThreads(2), receivers.get(0));
                TcpTransport t2 = start(Net.config(N2, addresses), receivers.get(1));
                TcpTransport t3 = start(Net.config(N3, addresses), receivers.get(2))) {
            for (Recorder receiver : receivers) {
                assertThat(receiver.nextConnected()).isNotEqualTo(receiver.nextConnected());
            }
            List<TcpTransport> transports = List.of(t1, t2, t3);
            for (int from = 0; from < 3; from++) {
                for (int to = 0; to < 3; to++) {
                    if (from != to) {
                        transports.get(from).send(GROUP, heartbeat(nodes.get(from), nodes.get(to), from * 10 + to));
                    }
                }
            }
            for (Recorder receiver : receivers) {
                assertThat(receiver.nextMessage().from())
                        .isNotEqualTo(receiver.nextMessage().from());
            }
        }
    }

    @Test
    void aRestartedPeerIsConnectedAgain() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        try (TcpTransport t1 = start(Net.config(N1, addresses), at1)) {
            for (int run = 1; run <= 3; run++) {
                Recorder at2 = new Recorder();
                try (TcpTransport t2 = start(Net.config(N2, addresses), at2)) {
                    assertThat(at1.nextConnected()).isEqualTo(N2);
                    assertThat(at2.nextConnected()).isEqualTo(N1);
                    t1.send(GROUP, heartbeat(N1, N2, run));
                    assertThat(at2.nextMessage()).isEqualTo(heartbeat(N1, N2, run));
                    assertThat(t2.stats().connectionsAccepted()).isEqualTo(1);
                }
                assertThat(log.await("lost the connection to node 2")).startsWith("INFO");
            }
            t1.send(GROUP, heartbeat(N1, N2, 99));
            assertThat(t1.stats().droppedNotConnected()).isEqualTo(1);
            assertThat(log.await("cannot connect to node 2")).startsWith("WARN").contains("refused");
        }
    }

    @Test
    void aNewReceiverGetsTheExistingConnections() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder early = new Recorder();
        Recorder late = new Recorder();
        try (TcpTransport t1 = start(Net.config(N1, addresses), early);
                TcpTransport t2 = start(Net.config(N2, addresses), new Recorder())) {
            assertThat(early.nextConnected()).isEqualTo(N2);
            t1.register(new GroupId(7), late);
            assertThat(late.nextConnected()).isEqualTo(N2);
            assertThatThrownBy(() -> t1.register(GROUP, late))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("group 1 already has a receiver");
            t1.send(new GroupId(8), heartbeat(N1, N2, 1));
            t1.send(GROUP, heartbeat(N1, N2, 2));
            assertThat(log.await("connected to node 2")).contains("127.0.0.1:");
            assertThat(t2.stats().malformedFrames()).isZero();
        }
    }

    @Test
    void messagesForAGroupWithoutAReceiverAreDropped() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        Recorder at2 = new Recorder();
        try (TcpTransport t1 = start(Net.config(N1, addresses), at1);
                TcpTransport t2 = start(Net.config(N2, addresses), at2)) {
            at1.nextConnected();
            t1.send(new GroupId(8), heartbeat(N1, N2, 1));
            t1.send(GROUP, heartbeat(N1, N2, 2));
            assertThat(at2.nextMessage()).isEqualTo(heartbeat(N1, N2, 2));
            assertThat(t2.stats().droppedNoReceiver()).isEqualTo(1);
            assertThat(at2.waiting()).isZero();
        }
    }

    @Test
    void anExceptionOfAReceiverDoesNotEndTheConnection() throws Exception {
        log.expectErrors();
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        Recorder other = new Recorder();
        MessageReceiver broken = new MessageReceiver() {
            @Override
            public void receive(Message message) {
                throw new IllegalStateException("broken on purpose");
            }

            @Override
            public void peerConnected(NodeId peer, long incarnation) {
                throw new IllegalStateException("broken on purpose");
            }
        };
        try (TcpTransport t1 = start(Net.config(N1, addresses), at1);
                TcpTransport t2 = start(Net.config(N2, addresses), broken)) {
            t2.register(new GroupId(2), other);
            at1.nextConnected();
            t1.send(GROUP, heartbeat(N1, N2, 1));
            t1.send(new GroupId(2), heartbeat(N1, N2, 2));
            assertThat(other.nextMessage()).isEqualTo(heartbeat(N1, N2, 2));
            assertThat(t2.stats().receiverFailures()).isPositive();
            assertThat(log.await("a receiver threw an exception"))
                    .startsWith("ERROR")
                    .contains("group " + GROUP + ": ");
        }
    }

    @Test
    void messagesThatCannotBeSentAreDroppedAndCounted() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        Recorder at1 = new Recorder();
        try (TcpTransport t1 =
                        start(Net.config(N1, addresses).withLimits(new TransportLimits(4_096, 1 << 20, 8)), at1);
                TcpTransport t2 = start(Net.config(N2, addresses), new Recorder())) {
            at1.nextConnected();
            t1.send(GROUP, heartbeat(N1, N3, 1));
            t1.send(GROUP, heartbeat(N1, N1, 1));
            assertThat(t1.stats().droppedNotConnected()).isEqualTo(2);
            Message large = new AppendRequest(N1, N2, 1, 0, 0, List.of(Entry.command(1, 1, new byte[4_096])), 0);
            t1.send(GROUP, large);
            assertThat(t1.stats().droppedTooLarge()).isEqualTo(1);
            assertThat(log.await("dropped a message of"))
                    .contains("group " + GROUP + ": ", "at most 4096", "maxFrameBytes");
            assertThatThrownBy(() -> t1.send(GROUP, heartbeat(N2, N1, 1)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot send a message of another node");
            assertThat(t2.stats().receivedMessages()).isZero();
        }
    }

    @Test
    void aBusyPortIsReportedWithASolution() throws Exception {
        try (TcpTransport t1 = TcpTransport.start(Net.config(N1, Map.of()))) {
            InetSocketAddress taken = t1.localAddress();
            assertThat(taken.getPort()).isPositive();
            TransportConfig same = Net.config(N2, Map.of(N2, taken));
            assertThatThrownBy(() -> TcpTransport.start(same))
                    .isInstanceOf(BindException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getPort())
                    .hasMessageContaining("listen address of node 2")
                    .hasMessageContaining("choose another address");
            assertThat(threadsOf(N2)).isEmpty();
        }
        TransportConfig nowhere = Net.config(N2, Map.of(N2, InetSocketAddress.createUnresolved("no.such.invalid", 1)));
        assertThatThrownBy(() -> TcpTransport.start(nowhere))
                .isInstanceOf(BindException.class)
                .hasMessageContaining("'no.such.invalid' cannot be resolved");
    }

    @Test
    void closingEndsTheThreadsAndFreesThePort() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Net.freeAddresses(N1, N2);
        for (int run = 0; run < 5; run++) {
            Recorder at1 = new Recorder();
            TcpTransport t1 = start(Net.config(N1, addresses), at1);
            TcpTransport t2 = start(Net.config(N2, addresses), new Recorder());
            at1.nextConnected();
            for (int i = 0; i < 1_000; i++) {
                t1.send(GROUP, heartbeat(N1, N2, i));
            }
            t1.close();
            t1.close();
            t1.send(GROUP, heartbeat(N1, N2, 1));
            assertThat(t1.stats().droppedNotConnected()).isPositive();
            assertThat(threadsOf(N1)).isEmpty();
            t2.close();
            assertThat(threadsOf(N2)).isEmpty();
        }
    }

    private static List<String> threadsOf(NodeId node) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .filter(name -> name.startsWith("jangada-" + node + "-net-"))
                .toList();
    }

    @Test
    void aNameThatCannotBeResolvedIsTriedAgain() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = Map.of(N2, InetSocketAddress.createUnresolved("no.such.invalid", 7));
        try (TcpTransport t1 = TcpTransport.start(Net.config(N1, addresses))) {
            assertThat(log.await("cannot connect to node 2"))
                    .startsWith("WARN")
                    .contains("host name 'no.such.invalid' cannot be resolved", "trying again");
            assertThat(t1.stats().connectFailures()).isPositive();
        }
    }
}
