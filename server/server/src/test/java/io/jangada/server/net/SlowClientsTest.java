package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ClientListeners;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that send the start of something and never its end. The tests let the seconds of the server pass. */
@Execution(ExecutionMode.CONCURRENT)
class SlowClientsTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ClientBudget budget = new ClientBudget(256 << 20);
    private @Nullable HttpServer server;

    /** Answers GET at once, and other requests only if they are late. */
    private static Exchange.Listener route(Exchange exchange) {
        if (exchange.method().equals("GET")) {
            exchange.respond(Response.text(200, "ok\n"));
            return Exchange.Listener.NONE;
        }
        return new Exchange.Listener() {
            @Override
            public void revoked(ServerError error) {
                exchange.respond(Response.text(504, "late\n"));
            }
        };
    }

    private Socket connect(boolean tls) throws IOException {
        server = HttpServer.start(
                eventLoops,
                List.of(new HttpAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        tls ? SlowClientsTest::addTls : null,
                        HttpAddress.Scope.ALL,
                        ClientListeners.MAX_STREAMS)),
                SlowClientsTest::route,
                budget);
        return connectTo(server);
    }

    private static Socket connectTo(@Nullable HttpServer server) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), Objects.requireNonNull(server).port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static void addTls(ChannelPipeline pipeline) {
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(false);
            SslHandler handler = new SslHandler(engine);
            handler.setHandshakeTimeoutMillis(1_000);
            pipeline.addLast(handler);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns everything that the server sends until it closes the connection. */
    private String readAll(Socket socket) throws IOException {
        Future<?> seconds = passSeconds();
        try {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } finally {
            seconds.cancel(false);
        }
    }

    /** Makes each second last a millisecond. The event loop reads its sockets between two of them. */
    private Future<?> passSeconds() {
        return eventLoops.scheduleWithFixedDelay(budget::countSecond, 1, 1, TimeUnit.MILLISECONDS);
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
        eventLoops.shutdownGracefully();
    }

    @ParameterizedTest
    @ValueSource(strings = {"P", "PRI * HT", "GET / HT"})
    void anIncompleteStartOfARequestIsAnsweredWith408(String start) throws IOException {
        try (Socket socket = connect(false)) {
            send(socket, start);
            assertThat(readAll(socket)).contains("HTTP/1.1 408 Request Timeout\r\n");
        }
    }

    @Test
    void aConnectionWithoutTheSettingsOfHttp2IsClosed() throws IOException {
        try (Socket socket = connect(false)) {
            send(socket, "PRI * HTTP/2.0\r\n\r\nSM\r\n");
            assertThat(readAll(socket)).isNotEmpty();
            assertThat(budget.refusals(Limit.REQUEST_TIME)).isOne();
        }
    }

    @Test
    void anIncompleteTlsHandshakeEndsTheConnection() throws IOException {
        try (Socket socket = connect(true)) {
            // The start of a record with 256 bytes.
            socket.getOutputStream().write(new byte[] {0x16, 3, 1, 1, 0});
            assertThat(readAll(socket)).doesNotContain("HTTP");
        }
    }

    @Test
    void anIncompleteBodyIsReportedToTheListener() throws IOException {
        try (Socket socket = connect(false)) {
            send(socket, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\n12345");
            assertThat(readAll(socket)).startsWith("HTTP/1.1 504 ").contains("late");
        }
    }

    @Test
    void aCallWithoutARequestIsReportedToTheListener() throws IOException {
        try (Socket socket = connect(false)) {
            socket.getOutputStream()
                    .write(new Http2Frames().begin().headers(1, "KV/Put").toByteArray());
            Future<?> _ = passSeconds();
            String received = "";
            while (!received.contains("late\n")) {
                int next = socket.getInputStream().read();
                assertThat(next).as("after %s", received).isNotNegative();
                received += (char) next;
            }
        }
    }

    /** A second client that is closed for its slowness shows that the time has passed. */
    @Test
    void aConnectionMayBeIdleBetweenItsRequests() throws IOException {
        try (Socket idle = connect(false)) {
            for (int i = 0; i < 2; i++) {
                send(idle, GET);
                assertThat(new String(idle.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                        .isEqualTo("HTTP/1.1 200");
                int body = 0;
                while (body != 'k') {
                    body = idle.getInputStream().read();
                }
                assertThat(idle.getInputStream().read()).isEqualTo('\n');
                try (Socket slow = connectTo(server)) {
                    send(slow, "GET");
                    assertThat(readAll(slow)).contains(" 408 ");
                }
            }
        }
    }
}
