package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static io.jangada.transport.Net.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.ports.FreePorts;
import io.jangada.transport.wire.Frames;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.Protocol;
import io.jangada.transport.wire.RefusalReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node gets valid and invalid input on its peer port. */
@Timeout(120)
class IncomingConnectionTest {
    private static final long CLUSTER = Net.CLUSTER.value();
    private static final byte[] GOOD_GREETING = RawPeer.greeting(0, CLUSTER, N2, N1);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Recorder receiver = new Recorder();
    private final List<RawPeer> openPeers = new ArrayList<>();
    private TcpTransport node = start(30_000);

    private static TcpTransport start(long greetingMillis) {
        try {
            return TcpTransport.start(Net.config(N1, Map.of(N2, Net.at(FreePorts.next())))
                    .withLimits(new TransportLimits(4_096, 1 << 20, 1 << 20, 3, 4))
                    .withTiming(TransportTiming.ofMillis(greetingMillis, 500, 500, 300_000)));
        } catch (IOException e) {
            throw new IllegalStateException("cannot start the node under test: " + e.getMessage(), e);
        }
    }

    @BeforeEach
    void register() {
        node.register(GroupId.FIRST, receiver);
    }

    @AfterEach
    void close() throws IOException {
        for (RawPeer peer : openPeers) {
            peer.close();
        }
        node.close();
    }

    private RawPeer connect() throws IOException {
        return RawPeer.connect(node.localAddress());
    }

    private void refused(byte[] greeting, RefusalReason reason, String... parts) throws Exception {
        long before = node.stats().connectionsRefused();
        try (RawPeer peer = connect().send(greeting)) {
            GreetingAnswer reply = peer.reply();
            assertThat(reply.code()).isEqualTo(reason.code());
            assertThat(reply.text()).contains(parts);
            assertThat(peer.awaitEnd()).isZero();
        }
        assertThat(log.await("refused a connection from /127.0.0.1:"))
                .startsWith("WARN")
                .contains(parts);
        assertThat(node.stats().connectionsRefused()).isEqualTo(before + 1);
        assertThat(node.stats().connectionsAccepted()).isZero();
    }

    @Test
    void anotherClusterIsRefused() throws Exception {
        refused(
                RawPeer.greeting(0, 0xBAD, N2, N1),
                RefusalReason.OTHER_CLUSTER,
                "node 2 of cluster bad",
                "node 1 belongs to cluster c1",
                "correct the peer addresses");
    }

    @Test
    void aMissingNodeIdOrThatOfThisNodeIsRefused() throws Exception {
        refused(
                RawPeer.greeting(0, CLUSTER, NodeId.NONE, N1),
                RefusalReason.UNKNOWN_SENDER,
                "it reports the id none",
                "node id 0 is reserved");
        refused(
                RawPeer.greeting(0, CLUSTER, N1, N1),
                RefusalReason.UNKNOWN_SENDER,
                "it reports the id 1, and this is the id of the node that it has reached",
                "its own id");
    }

    /** Servers process requests without checking their membership (thesis §4.1). */
    @Test
    void messagesOfANodeThatIsNoMemberAreAccepted() throws Exception {
        try (RawPeer stranger = connect().send(RawPeer.greeting(0, CLUSTER, N3, N1))) {
            assertThat(stranger.reply().isAccepted()).isTrue();
            stranger.send(heartbeat(N3, N1, 4));
            assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N3, N1, 1, 4, 0));
        }
    }

    @Test
    void twoServersThatRunAsOneMemberAreReportedWithBothAddresses() throws Exception {
        try (RawPeer original = connect(greetingFrom("n2.example:7001"));
                RawPeer copy = connect(greetingFrom("n2-copy.example:7001"))) {
            assertThat(original.awaitEnd()).isZero();
            assertThat(log.lines()).noneMatch(line -> line.contains("two servers"));
            try (RawPeer again = connect(greetingFrom("n2.example:7001"))) {
                assertThat(copy.awaitEnd()).isZero();
                log.awaitAny(
                        "WARN two servers run as node 2, one at n2-copy.example:7001 (connected from 127.0.0.1)"
                                + " and one at n2.example:7001 (connected from 127.0.0.1)",
                        "stop the copy");
                again.send(heartbeat(N2, N1, 4));
                assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N2, N1, 1, 4, 0));
            }
        }
    }

    @Test
    void aCopyDoesNotReplaceAnActiveOriginal() throws Exception {
        String address = "127.0.0.1:" + FreePorts.next();
        node.members(GroupId.FIRST, Membership.ofVoters(Map.of(N1, MemberInfo.UNKNOWN, N2, MemberInfo.at(address))));
        try (RawPeer original = connect(greetingFrom(address));
                RawPeer copy = connect()) {
            original.send(heartbeat(N2, N1, 4));
            receiver.nextMessage();
            // The node records the activity after it has delivered the first message.
            original.send(heartbeat(N2, N1, 5));
            receiver.nextMessage();

            copy.send(greetingFrom("127.0.0.1:" + FreePorts.next()));

            assertThat(copy.reply().text()).contains("stop the copy");
            original.send(heartbeat(N2, N1, 6));
            assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N2, N1, 1, 6, 0));
        }
    }

    /** Copies on one machine, or with one address, differ only in that their connections replace each other. */
    @Test
    void twoServersWithOneAddressAreReported() throws Exception {
        for (int i = 0; i < 4; i++) {
            openPeers.add(connect(greetingFrom("n2.example:7001")));
        }
        assertThat(log.lines()).noneMatch(line -> line.contains("two servers"));
        openPeers.add(connect(greetingFrom("n2.example:7001")));
        log.awaitAny("WARN two servers run as node 2, one at n2.example:7001", "stop the copy");
    }

    /** An old connection may look open for a while, for example after a power failure. */
    @Test
    void aMemberThatMovesAndConnectsSeveralTimesIsNotReported() throws Exception {
        for (String address : List.of("a:1", "b:1", "b:1", "c:1", "c:1")) {
            openPeers.add(connect(greetingFrom(address)));
        }
        assertThat(log.lines()).noneMatch(line -> line.contains("two servers"));
    }

    private static byte[] greetingFrom(String address) {
        return new Greeting(0, Net.CLUSTER, N2, N1, 0, address).encode();
    }

    private RawPeer connect(byte[] greeting) throws Exception {
        RawPeer peer = connect().send(greeting);
        assertThat(peer.reply().isAccepted()).isTrue();
        return peer;
    }

    @Test
    void theNumberOfUnknownNodesIsLimited() throws Exception {
        for (int i = 0; i < 5; i++) {
            try (RawPeer stranger = connect().send(RawPeer.greeting(0, CLUSTER, NodeId.of(100 + i), N1))) {
                GreetingAnswer reply = stranger.reply();
                assertThat(reply.isAccepted()).isEqualTo(i < 4);
                if (i == 4) {
                    assertThat(reply.code()).isEqualTo(RefusalReason.UNKNOWN_SENDER.code());
                    assertThat(reply.text()).contains("node 68 is not a member", "4 others", "maxUnknownPeers");
                }
            }
        }
        try (RawPeer known = connect().send(RawPeer.greeting(0, CLUSTER, NodeId.of(100), N1));
                RawPeer peer = connect().send(GOOD_GREETING)) {
            assertThat(known.reply().isAccepted()).isTrue();
            assertThat(peer.reply().isAccepted()).isTrue();
        }
    }

    @Test
    void messagesAndSnapshotsHaveSeparateConnections() throws Exception {
        try (RawPeer messages = connect().send(GOOD_GREETING);
                RawPeer bulk = connect().send(RawPeer.greeting(1, CLUSTER, N2, N1))) {
            assertThat(messages.reply().isAccepted()).isTrue();
            assertThat(bulk.reply().isAccepted()).isTrue();
            SnapshotMeta meta = new SnapshotMeta(1, 1, new MembershipAt(0, Membership.ofVoters(N1)), 9, 9);
            Message chunk = new SnapshotRequest(N2, N1, 1, meta, 0, new byte[5]);
            bulk.send(Frames.encode(GroupId.FIRST, chunk));
            assertThat(receiver.nextMessage()).isEqualTo(chunk);
            messages.send(heartbeat(N2, N1, 4));
            assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N2, N1, 1, 4, 0));
            try (RawPeer newer = connect().send(RawPeer.greeting(1, CLUSTER, N2, N1))) {
                assertThat(newer.reply().isAccepted()).isTrue();
                assertThat(bulk.awaitEnd()).isZero();
                messages.send(heartbeat(N2, N1, 5));
                assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N2, N1, 1, 5, 0));
            }
        }
    }

    @Test
    void anAddressAboveTheLimitIsRefusedBeforeItArrives() throws Exception {
        byte[] greeting = GOOD_GREETING.clone();
        greeting[6] = 2;
        refused(greeting, RefusalReason.MALFORMED, "greeting with an address of 512 bytes; at most 300");
    }

    @Test
    void aGreetingForAnotherNodeIsRefused() throws Exception {
        refused(
                RawPeer.greeting(0, CLUSTER, N2, N3),
                RefusalReason.WRONG_RECEIVER,
                "node 2 wants to reach node 3, but this is node 1",
                "if node 1 replaces node 3, these attempts end when the group has removed the old member",
                "correct the address of node 3");
    }

    @Test
    void anotherVersionIsRefusedBeforeTheRestArrives() throws Exception {
        refused(
                new byte[] {'J', 'N', 'G', 'D', 9},
                RefusalReason.UNSUPPORTED_VERSION,
                "version 9 of the peer protocol, but node 1 uses version " + Protocol.VERSION);
    }

    @Test
    void anUnknownKindOfConnectionIsRefused() throws Exception {
        refused(RawPeer.greeting(2, CLUSTER, N2, N1), RefusalReason.UNKNOWN_KIND, "a connection of kind 2");
    }

    @Test
    void aDamagedGreetingIsRefused() throws Exception {
        byte[] damaged = GOOD_GREETING.clone();
        damaged[20] ^= 1;
        refused(damaged, RefusalReason.MALFORMED, "greeting with checksum");
    }

    @Test
    void aWebBrowserIsRefused() throws Exception {
        refused(
                "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
                RefusalReason.MALFORMED,
                "47455420 (\"GET \")",
                "only nodes of this cluster may use this port");
    }

    @Test
    void aSilentConnectionIsClosedInTime() throws Exception {
        node.close();
        node = start(300);
        try (RawPeer silent = connect();
                RawPeer halfway = connect().send(new byte[] {'J', 'N', 'G', 'D', Protocol.VERSION, 0, 0})) {
            assertThat(silent.awaitEnd()).isZero();
            assertThat(halfway.awaitEnd()).isZero();
        }
        assertThat(log.await("sent no greeting within 300 ms")).startsWith("WARN refused a connection");
        assertThat(node.stats().connectionsRefused()).isEqualTo(2);
    }

    @Test
    void aConnectionThatEndsBeforeItsGreetingIsCounted() throws Exception {
        connect().close();
        assertThat(log.await("closed the connection before its greeting")).startsWith("WARN refused a connection");
    }

    @Test
    void theNumberOfConnectionsWithoutAGreetingIsLimited() throws Exception {
        List<RawPeer> silent = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            silent.add(connect());
        }
        assertThat(log.await("too many connections")).contains("maxPendingHandshakes, 3");
        for (RawPeer peer : silent) {
            peer.sendAndFinish(new byte[0]);
            assertThat(peer.awaitEnd()).isZero();
            peer.close();
        }
        try (RawPeer good = connect().send(GOOD_GREETING)) {
            assertThat(good.reply().isAccepted()).isTrue();
        }
    }

    @Test
    void identicalRefusalsAreLoggedOnce() throws Exception {
        for (int i = 0; i < 20; i++) {
            try (RawPeer peer = connect().send(RawPeer.greeting(0, CLUSTER, N2, N3))) {
                assertThat(peer.reply().isAccepted()).isFalse();
            }
        }
        assertThat(log.lines())
                .filteredOn(line -> line.contains("wants to reach node 3"))
                .hasSize(1);
        assertThat(node.stats().connectionsRefused()).isEqualTo(20);
    }

    @Test
    void aNewerConnectionOfTheSameNodeReplacesTheOlder() throws Exception {
        try (RawPeer older = connect().send(GOOD_GREETING)) {
            assertThat(older.reply().isAccepted()).isTrue();
            try (RawPeer newer = connect().send(GOOD_GREETING)) {
                assertThat(newer.reply().isAccepted()).isTrue();
                assertThat(older.awaitEnd()).isZero();
                assertThat(log.await("connection of node 2")).contains("replaced by a newer one");
                newer.send(heartbeat(N2, N1, 4));
                assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N2, N1, 1, 4, 0));
            }
        }
    }

    private static byte[] heartbeat(NodeId from, NodeId to, long round) {
        return Frames.encode(GroupId.FIRST, new HeartbeatRequest(from, to, 1, round, 0));
    }

    /**
     * Sends a valid message and then the invalid bytes. The message arrives, the connection ends with a warning, and
     * the node keeps working.
     */
    private void assertClosedAfter(byte[] bad, String... parts) throws Exception {
        long before = node.stats().malformedFrames();
        try (RawPeer peer = connect().send(GOOD_GREETING)) {
            assertThat(peer.reply().isAccepted()).isTrue();
            peer.send(heartbeat(N2, N1, 1)).send(bad);
            assertThat(peer.awaitEnd()).isZero();
        }
        assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N2, N1, 1, 1, 0));
        assertThat(log.await("closing the connection of node 2 from /127.0.0.1:"))
                .startsWith("WARN")
                .contains("malformed input")
                .contains(parts);
        assertThat(node.stats().malformedFrames()).isEqualTo(before + 1);
        try (RawPeer good = connect().send(GOOD_GREETING)) {
            assertThat(good.reply().isAccepted()).isTrue();
            good.send(heartbeat(N2, N1, 2));
            assertThat(receiver.nextMessage()).isEqualTo(new HeartbeatRequest(N2, N1, 1, 2, 0));
        }
    }

    @Test
    void messagesWithAnotherSenderAreRefused() throws Exception {
        assertClosedAfter(heartbeat(N3, N1, 1), "'from' = 3", "handshake says 2");
    }

    @Test
    void messagesForAnotherNodeAreRefused() throws Exception {
        assertClosedAfter(heartbeat(N2, N3, 1), "'to' = 3", "handshake says 1");
    }

    /** The node rejects the length at once, without waiting or allocating memory for the frame. */
    @Test
    void aLengthBeyondTheLimitEndsTheConnectionAtOnce() throws Exception {
        assertClosedAfter(
                ByteBuffer.allocate(4).putInt(0x7FFF_FFF0).array(),
                "frame of 2147483636 bytes; at most 4096 are allowed",
                "maxFrameBytes");
    }

    @Test
    void aNegativeLengthEndsTheConnection() throws Exception {
        assertClosedAfter(ByteBuffer.allocate(4).putInt(-1).array(), "frame of 4294967299 bytes");
    }

    @Test
    void aLengthBelowAnyFrameEndsTheConnection() throws Exception {
        assertClosedAfter(
                ByteBuffer.allocate(4).putInt(3).array(), "frame of 7 bytes; the smallest possible one has 42");
    }

    @Test
    void aDamagedFrameEndsTheConnection() throws Exception {
        byte[] frame = heartbeat(N2, N1, 1);
        frame[40] ^= 4;
        assertClosedAfter(frame, "frame with checksum");
    }

    @Test
    void anUnknownMessageEndsTheConnection() throws Exception {
        byte[] frame = heartbeat(N2, N1, 1);
        frame[5] = 77;
        assertClosedAfter(Frames.withChecksum(frame), "message type 77");
    }

    @Test
    void aFrameOfAnotherVersionEndsTheConnection() throws Exception {
        byte[] frame = heartbeat(N2, N1, 1);
        frame[4] = Protocol.VERSION + 1;
        assertClosedAfter(Frames.withChecksum(frame), "frame of version " + (Protocol.VERSION + 1));
    }

    @Test
    void anIncompleteFrameAtTheEndIsNotMalformed() throws Exception {
        byte[] frame = heartbeat(N2, N1, 1);
        try (RawPeer peer = connect().send(GOOD_GREETING)) {
            assertThat(peer.reply().isAccepted()).isTrue();
            peer.send(java.util.Arrays.copyOf(frame, 20));
        }
        assertThat(log.await("connection of node 2")).startsWith("INFO").contains("ended: ");
        assertThat(node.stats().malformedFrames()).isZero();
        Message none = new HeartbeatRequest(N2, N1, 1, 1, 0);
        assertThat(receiver.waiting()).as("no " + none).isZero();
    }
}
