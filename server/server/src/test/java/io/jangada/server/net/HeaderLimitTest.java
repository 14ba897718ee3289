package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ClientListeners;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sends more than 64 KiB of headers. */
class HeaderLimitTest {
    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final HttpServer server = HttpServer.start(
            eventLoops,
            List.of(new HttpAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    HttpAddress.Scope.ALL,
                    ClientListeners.MAX_STREAMS)),
            exchange -> {
                exchange.respond(Response.text(200, "ok\n"));
                return Exchange.Listener.NONE;
            },
            new ClientBudget(256 << 20));

    @AfterEach
    void stop() {
        server.close();
        eventLoops.shutdownGracefully();
    }

    private void assertRejected(byte[] request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request);
            StringBuilder received = new StringBuilder();
            while (received.indexOf("431") < 0) {
                int next = socket.getInputStream().read();
                assertThat(next).as("after %s", received).isNotNegative();
                received.append((char) next);
            }
        }
    }

    @Test
    void http1() throws IOException {
        String headers = "Name: " + "a".repeat(100) + "\r\n";
        assertRejected(
                ("GET / HTTP/1.1\r\nHost: a\r\n" + headers.repeat(700) + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void http2() throws IOException {
        assertRejected(new Http2Frames().begin().manyHeaders(1, 600).toByteArray());
    }
}
