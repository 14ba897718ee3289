package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ClientListeners;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that send many requests and do not read the answers: the server stops to read their requests. */
class UnreadAnswersTest {
    /** Their answers are larger than the buffers of the operating system. */
    private static final int REQUESTS = 15_000;

    private static final int MAX_PENDING_BYTES = 4 << 20;

    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Semaphore answered = new Semaphore(0);
    private final CountDownLatch paused = new CountDownLatch(1);
    private long mostPendingBytes;
    private final HttpServer server = HttpServer.start(
            eventLoops,
            List.of(new HttpAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    HttpAddress.Scope.ALL,
                    ClientListeners.MAX_STREAMS)),
            this::answer,
            new ClientBudget(256 << 20));

    @AfterEach
    void stop() {
        server.close();
        eventLoops.shutdownGracefully();
    }

    /** Answers with about 1,000 bytes of headers. */
    private Exchange.Listener answer(Exchange exchange) {
        var channel = exchange.channel();
        if (answered.availablePermits() == 0) {
            channel.eventLoop()
                    .scheduleAtFixedRate(
                            () -> {
                                if (!channel.config().isAutoRead() && !channel.isWritable()) {
                                    paused.countDown();
                                }
                            },
                            1,
                            1,
                            TimeUnit.MILLISECONDS);
        }
        exchange.respond(new Response(
                204, Response.TEXT, "", Map.of("x-padding", answered.availablePermits() + "b".repeat(1_000))));
        var unsent = channel.unsafe().outboundBuffer();
        mostPendingBytes = Math.max(mostPendingBytes, unsent == null ? 0 : unsent.totalPendingWriteBytes());
        answered.release();
        return Exchange.Listener.NONE;
    }

    private void check(byte[] requests) throws Exception {
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(8 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
            Thread sender = new Thread(() -> send(socket, requests), "sender");
            sender.start();
            assertThat(paused.await(60, TimeUnit.SECONDS)).isTrue();
            Thread reader = new Thread(() -> readAll(socket), "reader");
            reader.start();
            assertThat(answered.tryAcquire(REQUESTS, 60, TimeUnit.SECONDS)).isTrue();
            sender.join();
        }
        assertThat(mostPendingBytes).isLessThan(MAX_PENDING_BYTES);
    }

    private static void send(Socket socket, byte[] requests) {
        try {
            socket.getOutputStream().write(requests);
        } catch (IOException e) {
            // The test reports that requests are missing.
        }
    }

    private static void readAll(Socket socket) {
        byte[] buffer = new byte[1 << 16];
        try {
            InputStream in = socket.getInputStream();
            int count = 0;
            while (count >= 0) {
                count = in.read(buffer);
            }
        } catch (IOException e) {
            // The test has closed the socket.
        }
    }

    @Test
    void http2() throws Exception {
        Http2Frames frames = new Http2Frames().begin();
        for (int i = 0; i < REQUESTS; i++) {
            frames.headers(2 * i + 1, "KV/Put").request(2 * i + 1, new byte[0]);
        }
        check(frames.toByteArray());
    }

    @Test
    void http1() throws Exception {
        check("GET / HTTP/1.1\r\nHost: a\r\n\r\n".repeat(REQUESTS).getBytes(StandardCharsets.US_ASCII));
    }
}
