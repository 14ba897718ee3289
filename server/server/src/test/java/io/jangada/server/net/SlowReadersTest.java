package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ClientListeners;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that send nothing while a large response waits for them. The tests let the minutes pass. */
class SlowReadersTest {
    /** Larger than the buffers of the operating system. */
    private static final int BODY_BYTES = 12 << 20;

    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ClientBudget budget = new ClientBudget(256 << 20);
    private final CompletableFuture<Channel> answered = new CompletableFuture<>();
    private final Socket socket = new Socket();
    private final HttpServer server = HttpServer.start(
            eventLoops,
            List.of(new HttpAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    HttpAddress.Scope.ALL,
                    ClientListeners.MAX_STREAMS)),
            this::answer,
            budget);

    @AfterEach
    void stop() throws IOException {
        socket.close();
        server.close();
        eventLoops.shutdownGracefully();
    }

    private Exchange.Listener answer(Exchange exchange) {
        return new Exchange.Listener() {
            @Override
            public void complete() {
                exchange.respond(Response.text(200, "a".repeat(BODY_BYTES)));
                if (exchange.path().equals("/ten-minutes")) {
                    exchange.charge().limitTime(Limit.RESPONSE_TIME, 600);
                }
                exchange.eventLoop().execute(() -> answered.complete(exchange.channel()));
            }
        };
    }

    private Channel send(byte[] request) throws Exception {
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
        socket.getOutputStream().write(request);
        return answered.get(60, TimeUnit.SECONDS);
    }

    private Channel get(String path, String connection) throws Exception {
        return send(("GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: " + connection + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
    }

    private void passMinutes(Channel channel, int minutes) {
        for (int i = 0; i < 60 * minutes; i++) {
            eventLoops.submit(budget::countSecond).syncUninterruptibly();
            if (i % 60 == 59) {
                eventLoops
                        .submit(() -> channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT))
                        .syncUninterruptibly();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep-alive", "close"})
    void aResponseGetsItsWholeTimeAndThenTheIdleConnectionEnds(String connection) throws Exception {
        Channel channel = get("/ten-minutes", connection);
        passMinutes(channel, 5);

        assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        int next;
        do {
            next = socket.getInputStream().read();
        } while (next != '\n' || socket.getInputStream().read() != '\r');
        assertThat(socket.getInputStream().readNBytes(1 + BODY_BYTES).length).isEqualTo(1 + BODY_BYTES);

        passMinutes(channel, 1);
        assertThat(socket.getInputStream().read()).isNegative();
        assertThat(budget.refusals(Limit.RESPONSE_TIME)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ten-minutes", "/without-own-limit"})
    void anUnreadResponseEndsTheConnection(String path) throws Exception {
        Channel channel = get(path, "keep-alive");
        passMinutes(channel, 11);

        assertThat(channel.closeFuture().await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(budget.refusals(Limit.RESPONSE_TIME)).isOne();
    }

    /** The channel copies and encrypts all its bytes in one task of the event loop. */
    @Test
    void theChannelGetsALargeResponseInParts() throws Exception {
        Channel channel = get("/ten-minutes", "close");
        assertThat(channel.bytesBeforeWritable()).isLessThan(2 << 20);
        assertThat(socket.getInputStream().readAllBytes().length).isGreaterThan(BODY_BYTES);
    }

    /** TLS reports such a read for a record without content. With TLS, each flush adds to the unsent writes. */
    @Test
    void aReadWithoutBytesCausesNoFlush() throws Exception {
        Channel channel = send(new Http2Frames().begin().get(1, "/").toByteArray());
        AtomicInteger flushes = new AtomicInteger();
        eventLoops
                .submit(() -> {
                    channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                        @Override
                        public void flush(ChannelHandlerContext context) {
                            flushes.incrementAndGet();
                        }
                    });
                    channel.pipeline().fireChannelReadComplete();
                    channel.pipeline().removeFirst();
                })
                .syncUninterruptibly();
        assertThat(flushes).hasValue(0);
    }
}
