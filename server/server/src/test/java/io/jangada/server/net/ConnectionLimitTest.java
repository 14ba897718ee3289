package io.jangada.server.net;

import static java.util.Objects.requireNonNull;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Opens more connections than the server accepts. */
class ConnectionLimitTest {
    private static final byte[] ONE = {127, 0, 0, 1};
    private static final byte[] OTHER = {127, 0, 0, 2};

    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final HttpServer server = HttpServer.start(
            eventLoops,
            List.of(new HttpAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    HttpAddress.Scope.ALL,
                    ClientListeners.MAX_STREAMS)),
            exchange -> {
                exchange.respond(Response.json(200, "{}"));
                return Exchange.Listener.NONE;
            },
            new ClientBudget(96 << 10));

    private Socket connect(byte... address) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.port(), InetAddress.getByAddress(address), 0);
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static String get(Socket socket) throws IOException {
        return get(socket, "/");
    }

    private static String get(Socket socket, String path) throws IOException {
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.stopListening();
        server.awaitResponses(Duration.ofSeconds(1));
        server.close();
        eventLoops.shutdownGracefully();
    }

    @Test
    void oneAddressCannotLockOutOthers() throws Exception {
        try (Socket first = connect(ONE);
                Socket second = connect(ONE);
                Socket third = connect(ONE);
                Socket other = connect(OTHER)) {
            assertThat(get(first)).isEqualTo("HTTP/1.1 200");
            assertThat(get(second)).isEqualTo("HTTP/1.1 200");
            assertThat(get(third)).isEqualTo("HTTP/1.1 503");
            assertThat(get(other)).isEqualTo("HTTP/1.1 200");
        }
        assertThat(answerAfterClosing()).isEqualTo("HTTP/1.1 200");
    }

    @Test
    void rejectedConnectionsDoNotCountAgainstTheirAddress() {
        ClientBudget budget = new ClientBudget(96 << 10);
        InetAddress address = InetAddress.getLoopbackAddress();
        Account first = requireNonNull(budget.open(address, Runnable::run));
        assertThat(budget.open(address, Runnable::run)).isNotNull();
        assertThat(budget.open(address, Runnable::run)).isNull();
        budget.openSpare(address, Runnable::run);

        first.close();

        assertThat(budget.open(address, Runnable::run)).isNotNull();
        assertThat(budget.open(address, Runnable::run)).isNull();
    }

    @Test
    void idleConnectionsCannotLockOutHealthChecksAndMetrics() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            while (idle.size() < 100) {
                idle.add(connect(ONE));
            }
            for (String path : List.of("/health", "/metrics", "/readyz/data_corruption", "/v3/kv/range")) {
                try (Socket socket = connect(ONE)) {
                    assertThat(get(socket, path)).endsWith(path.startsWith("/v3") ? "503" : "200");
                }
            }
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    /** The server notices the end of a connection soon. */
    private String answerAfterClosing() throws IOException {
        String answer = "";
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!answer.endsWith("200") && System.nanoTime() < end) {
            try (Socket next = connect(ONE)) {
                answer = get(next);
            }
        }
        return answer;
    }
}
