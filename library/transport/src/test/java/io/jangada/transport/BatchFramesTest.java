package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.TimeoutNow;
import io.jangada.transport.wire.Frame;
import io.jangada.transport.wire.FrameDecoder;
import io.jangada.transport.wire.FrameLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The waiting messages of all groups travel in one frame. */
@Timeout(120)
class BatchFramesTest {
    private static final Message MESSAGE = new TimeoutNow(N1, N2, 7);
    private static final int MAX_FRAME_BYTES = TransportLimits.DEFAULT.maxFrameBytes();

    private static List<Frame> ofGroups(int groups) {
        return LongStream.rangeClosed(1, groups)
                .mapToObj(group -> new Frame(group, MESSAGE))
                .toList();
    }

    /** Sends messages while the network thread is busy, and returns the content of each frame that arrives. */
    private static List<List<Frame>> exchange(int maxFrameBytes, List<Frame> sent, int expected) throws Exception {
        Recorder receiver = new Recorder();
        TransportLimits limits = new TransportLimits(maxFrameBytes, 32 << 20, 128);
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                TcpTransport node = TcpTransport.start(Net.config(N1, Map.of(N2, Net.at(server.getLocalPort())))
                        .withLimits(limits));
                RawPeer peer = new RawPeer(server.accept())) {
            node.register(GroupId.FIRST, receiver);
            peer.readGreeting();
            peer.acceptGreeting();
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
        assertThat(exchange(MAX_FRAME_BYTES, ofGroups(1_000), 1_000)).containsExactly(ofGroups(1_000));
    }

    @Test
    void anExtensionMessageKeepsItsType() throws Exception {
        Message query = new RemovalQuery(N1, N2);
        List<Frame> sent = List.of(new Frame(1, query), new Frame(2, MESSAGE));

        assertThat(exchange(MAX_FRAME_BYTES, sent, 2)).containsExactly(sent);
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
        List<List<Frame>> frames = exchange(4_096, ofGroups(1_000), 1_000);

        assertThat(frames.stream().flatMap(List::stream)).isEqualTo(ofGroups(1_000));
    }
}
