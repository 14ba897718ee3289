package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.TimeoutNow;
import io.jangada.transport.wire.Frame;
import io.jangada.transport.wire.FrameDecoder;
import io.jangada.transport.wire.FrameLayout;
import io.jangada.transport.wire.GreetingAnswer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The waiting messages of all groups travel in one frame, if the peer has announced that it reads such frames. */
@Timeout(120)
class BatchFramesTest {
    private static final String CURRENT = "groups witnesses restores batches replicas extensible";
    private static final String RELEASE_0_3 = "groups witnesses restores batches replicas";
    private static final String RELEASE_0_2 = "groups witnesses";
    private static final Message MESSAGE = new TimeoutNow(N1, N2, 7);
    private static final int MAX_FRAME_BYTES = TransportLimits.DEFAULT.maxFrameBytes();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private static List<Frame> ofGroups(int groups) {
        return LongStream.rangeClosed(1, groups)
                .mapToObj(group -> new Frame(group, MESSAGE))
                .toList();
    }

    /** Sends messages while the network thread is busy, and returns the content of each frame that arrives. */
    private static List<List<Frame>> exchange(String features, int maxFrameBytes, List<Frame> sent, int expected)
            throws Exception {
        Recorder receiver = new Recorder();
        TransportLimits limits = new TransportLimits(maxFrameBytes, 32 << 20, 128);
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                TcpTransport node = TcpTransport.start(Net.config(N1, Map.of(N2, Net.at(server.getLocalPort())))
                        .withLimits(limits));
                RawPeer peer = new RawPeer(server.accept())) {
            node.register(GroupId.FIRST, receiver);
            peer.readGreeting();
            peer.send(new GreetingAnswer(3, 0, 0, features).encode());
            assertThat(receiver.nextConnected()).isEqualTo(N2);
            node.executor()
                    .submit(() -> sent.forEach(frame -> node.send(new GroupId(frame.group()), frame.message())))
                    .get();

            List<List<Frame>> frames = new ArrayList<>();
            for (int left = expected;
                    left > 0;
                    left -= frames.get(frames.size() - 1).size()) {
                frames.add(readFrame(peer, maxFrameBytes));
            }
            return frames;
        }
    }

    private static List<Frame> readFrame(RawPeer peer, int maxFrameBytes) throws Exception {
        int length = ByteBuffer.wrap(peer.readExactly(FrameLayout.LENGTH_BYTES)).getInt();
        ByteBuffer frame = ByteBuffer.allocate(FrameLayout.sizeOf(length, maxFrameBytes));
        List<Frame> messages = new ArrayList<>();
        new FrameDecoder(N1, N2)
                .decodeAll(frame.putInt(length).put(peer.readExactly(length)).flip(), messages);
        return messages;
    }

    @Test
    void theMessagesOfAThousandGroupsAreOneFrame() throws Exception {
        assertThat(exchange(CURRENT, MAX_FRAME_BYTES, ofGroups(1_000), 1_000)).containsExactly(ofGroups(1_000));
    }

    @Test
    void onlyOlderPeersGetTheBaseFormOfAnExtensionMessage() throws Exception {
        Message query = new RemovalQuery(N1, N2);
        List<Frame> sent = List.of(new Frame(1, query), new Frame(2, MESSAGE));
        List<Frame> base = List.of(new Frame(1, ExtensionCodec.encode(query)), new Frame(2, MESSAGE));

        assertThat(exchange(CURRENT, MAX_FRAME_BYTES, sent, 2)).containsExactly(sent);
        assertThat(exchange(RELEASE_0_3, MAX_FRAME_BYTES, sent, 2)).containsExactly(base);
        assertThat(exchange(RELEASE_0_2, MAX_FRAME_BYTES, sent, 2))
                .containsExactly(base.subList(0, 1), base.subList(1, 2));
    }

    @Test
    void theReceiverOfAUserGetsOnlyBaseMessages() throws Exception {
        Message query = new RemovalQuery(N1, N2);
        Recorder sender = new Recorder();
        Recorder receiver = new Recorder();
        try (TcpTransport two = TcpTransport.start(Net.config(N2, Map.of()));
                TcpTransport one = TcpTransport.start(Net.config(N1, Map.of(N2, two.localAddress())))) {
            two.register(GroupId.FIRST, receiver);
            one.register(GroupId.FIRST, sender);
            assertThat(sender.nextConnected()).isEqualTo(N2);
            one.send(GroupId.FIRST, query);

            assertThat(receiver.nextMessage()).isEqualTo(ExtensionCodec.encode(query));
        }
    }

    @Test
    void noBatchExceedsTheLimitForFrames() throws Exception {
        List<List<Frame>> frames = exchange(CURRENT, 4_096, ofGroups(1_000), 1_000);

        assertThat(frames.stream().flatMap(List::stream)).isEqualTo(ofGroups(1_000));
    }

    @Test
    void aPeerWithoutBatchesGetsSingleFramesAndNoMessageOfAReturnedReplica() throws Exception {
        List<Frame> sent = new ArrayList<>(ofGroups(2));
        sent.add(1, new Frame(9, new ReplicaMessage(MESSAGE, 1, 0)));

        assertThat(exchange(RELEASE_0_2, MAX_FRAME_BYTES, sent, 2))
                .containsExactly(List.of(new Frame(1, MESSAGE)), List.of(new Frame(2, MESSAGE)));
        assertThat(log.await("group 9 sends nothing to node 2")).contains("Upgrade it");
    }
}
