package io.jangada.server.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that open more calls than the server has memory for: 128 KiB, and half of it for one address. */
class CallMemoryTest {
    private static final byte[] ONE = {127, 0, 0, 1};
    private static final byte[] OTHER = {127, 0, 0, 2};

    /** More than 64 KiB, and the 16 KiB that each connection has. */
    private static final int CALLS = 60;

    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore ended = new Semaphore(0);
    private final WebServer server = WebServer.start(
            eventLoops,
            List.of(new WebAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null)),
            exchange -> {
                begun.release();
                return new Exchange.Listener() {
                    @Override
                    public void canceled() {
                        ended.release();
                    }
                };
            },
            new ClientLimits(100, 128 << 10, Duration.ofSeconds(10), Duration.ofSeconds(60), 10));

    @AfterEach
    void stop() {
        server.close();
        Future<?> unused = eventLoops.shutdownGracefully();
    }

    /** Opens calls without requests. */
    private Socket open(int calls, byte... address) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.port(), InetAddress.getByAddress(address), 0);
        socket.setSoTimeout(20_000);
        Http2Frames frames = new Http2Frames().begin();
        for (int i = 0; i < calls; i++) {
            frames.headers(2 * i + 1, "KV/Put");
        }
        socket.getOutputStream().write(frames.toByteArray());
        return socket;
    }

    private static void awaitRejection(Socket socket) throws IOException {
        String received = "";
        while (!received.contains("too many requests")) {
            int next = socket.getInputStream().read();
            assertThat(next).as("after %s", received).isNotNegative();
            received = received.substring(Math.max(0, received.length() - 100)) + (char) next;
        }
    }

    @Test
    void oneAddressCannotUseAllMemory() throws Exception {
        int accepted;
        try (Socket greedy = open(CALLS, ONE)) {
            awaitRejection(greedy);
            accepted = begun.drainPermits();
            assertThat(accepted).isBetween(10, CALLS - 10);
            try (Socket other = open(10, OTHER)) {
                assertThat(other.isConnected()).isTrue();
                assertThat(begun.tryAcquire(10, 20, TimeUnit.SECONDS)).isTrue();
            }
            assertThat(ended.tryAcquire(10, 20, TimeUnit.SECONDS)).isTrue();
        }
        // All memory is free again after the end of the connection.
        assertThat(ended.tryAcquire(accepted, 20, TimeUnit.SECONDS)).isTrue();
        try (Socket next = open(accepted, ONE)) {
            assertThat(next.isConnected()).isTrue();
            assertThat(begun.tryAcquire(accepted, 20, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void largeHeadersCount() {
        Http2Headers headers = new DefaultHttp2Headers().add("token", "a".repeat(60_000));
        assertThat(CallMemory.sizeOf(headers)).isBetween(62_000, 64_000);
    }
}
