package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2Headers;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Small responses bypass the encoder of Netty, and must keep its rules. */
class ResponseBatchTest {
    private static final Http2Headers HEADERS =
            new DefaultHttp2Headers().status("200").add("grpc-status", "first");
    private static final Http2Headers TRAILERS = new DefaultHttp2Headers().add("grpc-status", "last");
    private static final int CONTENT_BYTES = 1_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Http2FrameReader reader = new DefaultHttp2FrameReader();
    private final Queue<Http2Exchange> exchanges = new ArrayDeque<>();
    private final List<String> names = new ArrayList<>();
    private final Http2Session session;
    private int contentBytes;
    private int lastStream = -1;

    ResponseBatchTest() {
        InetAddress address = InetAddress.getLoopbackAddress();
        Account account = Objects.requireNonNull(new ClientBudget(64 << 20).open(address, channel.eventLoop()));
        Turns turns = new Turns(channel.eventLoop());
        Input input = new Input(account, turns, channel);
        Routes routes = exchange -> {
            exchanges.add((Http2Exchange) exchange);
            return Exchange.Listener.NONE;
        };
        session = Http2Session.create(
                new ConnectionParts(routes, new HttpSessions(), account, turns, new CallWindow(turns), input), 20_000);
        channel.pipeline().addLast(new Actions(), input, session);
        send(new Http2Frames().preface());
    }

    /** Runs actions as input. Otherwise, an embedded channel runs pending tasks between the parts of a frame. */
    private static final class Actions extends SimpleChannelInboundHandler<Runnable> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, Runnable action) {
            action.run();
        }
    }

    private void together(Runnable action) {
        channel.writeInbound(action);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void send(Http2Frames frames) {
        channel.writeInbound(Unpooled.wrappedBuffer(frames.toByteArray()));
    }

    private void request(int count) {
        for (int i = 0; i < count; i++) {
            lastStream += 2;
            send(new Http2Frames().headers(lastStream, "KV/Put").request(lastStream, new byte[0]));
        }
    }

    private void respond(int count) {
        for (int i = 0; i < count; i++) {
            exchanges.remove().writeSmall(HEADERS, Unpooled.wrappedBuffer(new byte[CONTENT_BYTES]), TRAILERS);
        }
    }

    private void receive() throws Http2Exception {
        channel.runPendingTasks();
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            all.writeBytes(part);
            part.release();
        }
        reader.readFrame(channel.pipeline().firstContext(), all, new Http2FrameAdapter() {
            @Override
            public void onHeadersRead(
                    ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean last) {
                names.add(headers.get("grpc-status") + (last ? "." : ""));
            }

            @Override
            public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean last) {
                contentBytes += data.readableBytes();
                return 0;
            }
        });
    }

    @Test
    void otherHeadersCanChangeTheTableBetweenResponses() throws Http2Exception {
        request(4);
        together(() -> {
            respond(2);
            exchanges.remove().write(new DefaultHttp2Headers().status("200").add("grpc-status", "other"), true);
            respond(1);
        });
        receive();

        assertThat(String.join(" ", names)).isEqualTo("first last. first last. other. first last.");
        assertThat(session.connection().numActiveStreams()).isZero();
    }

    @Test
    void aClientCanRemoveTheTable() throws Http2Exception {
        request(4);
        respond(2);
        receive();
        send(new Http2Frames().setting(Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE, 0));
        reader.configuration().headersConfiguration().maxHeaderTableSize(0);
        respond(2);
        receive();

        assertThat(String.join("", names)).isEqualTo("firstlast.".repeat(4));
    }

    @Test
    void responsesWaitForTheWindowOfTheConnection() throws Http2Exception {
        request(100);
        together(() -> respond(100));
        receive();
        assertThat(contentBytes).isEqualTo(Http2CodecUtil.DEFAULT_WINDOW_SIZE);

        send(new Http2Frames().window(0, 100_000));
        receive();
        assertThat(contentBytes).isEqualTo(100 * CONTENT_BYTES);
        assertThat(session.connection().numActiveStreams()).isZero();
    }

    @Test
    void aResponseWaitsForTheWindowOfItsStream() throws Http2Exception {
        send(new Http2Frames().setting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 10));
        request(1);
        respond(1);
        receive();
        assertThat(contentBytes).isEqualTo(10);

        send(new Http2Frames().window(lastStream, CONTENT_BYTES));
        receive();
        assertThat(names).containsExactly("first", "last.");
    }

    @Test
    void aCanceledCallGetsNoResponse() throws Http2Exception {
        request(1);
        send(new Http2Frames().cancel(lastStream));
        respond(1);
        receive();

        assertThat(names).isEmpty();
    }
}
