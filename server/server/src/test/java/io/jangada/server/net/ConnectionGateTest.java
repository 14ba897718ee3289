package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.net.ConnectionGate.State;
import io.jangada.server.rpc.UnavailableRoutes;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectionGateTest {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final String EMPTY_SETTINGS = "000000040000000000";
    private static final String GET_ROOT = "000003010500000001828684";

    private final ConnectionGate gate = new ConnectionGate(State.CLOSED);
    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final HttpServer server = HttpServer.start(
            eventLoops,
            List.of(new HttpAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    HttpAddress.Scope.ALL,
                    ClientListeners.MAX_STREAMS)),
            new UnavailableRoutes(ServerError.REPAIRING),
            new ClientBudget(256 << 20),
            gate);
    private final ManagedChannel client = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
            .usePlaintext()
            .build();

    @AfterEach
    void stop() {
        client.shutdownNow();
        server.close();
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void aClientIsConnectedOnlyWhileTheGateIsOpen() throws InterruptedException {
        assertThat(becomesReady(300)).isFalse();
        gate.set(State.OPEN);
        assertThat(becomesReady(60_000)).isTrue();

        gate.set(State.CLOSED);
        assertThat(leaves(ConnectivityState.READY, 60_000)).isTrue();
        assertThat(becomesReady(300)).isFalse();
        gate.set(State.OPEN);
        assertThat(becomesReady(60_000)).isTrue();
    }

    @Test
    void theCommandLineAndTheConsolePass() {
        ServerEndpoint endpoint = ServerEndpoint.parse("127.0.0.1:" + server.port(), Duration.ofSeconds(50));
        assertThatThrownBy(() -> endpoint.maintenance().status(StatusRequest.getDefaultInstance()))
                .hasMessageContaining(ServerError.REPAIRING.text());
    }

    /** With TLS, browsers, curl, Prometheus and the kubelet use HTTP/2. */
    @Test
    void aRequestThatDoesNotWaitPassesAlsoInPieces() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(PREFACE.getBytes(StandardCharsets.US_ASCII));
            for (byte next : HexFormat.of().parseHex(EMPTY_SETTINGS + GET_ROOT)) {
                socket.getOutputStream().write(next);
            }
            socket.setSoTimeout(50_000);
            StringBuilder response = new StringBuilder();
            while (response.indexOf(ServerError.REPAIRING.text()) < 0) {
                int next = socket.getInputStream().read();
                assertThat(next).isNotNegative();
                response.append((char) next);
            }
        }
    }

    private boolean becomesReady(long millis) throws InterruptedException {
        ConnectivityState state = client.getState(true);
        while (state != ConnectivityState.READY && leaves(state, millis)) {
            state = client.getState(true);
        }
        return state == ConnectivityState.READY;
    }

    private boolean leaves(ConnectivityState state, long millis) throws InterruptedException {
        CountDownLatch left = new CountDownLatch(1);
        client.notifyWhenStateChanged(state, left::countDown);
        return left.await(millis, TimeUnit.MILLISECONDS);
    }
}
