package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.WebOrigins;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.rpc.CallRules;
import io.jangada.server.rpc.GrpcServices;
import io.jangada.server.rpc.JsonGateway;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends more writes than the server executes at the same time for one connection. The service does not answer them. */
class CallWindowTest {
    private static final int WINDOW = 1_000;
    private static final int CALLS = 1_500;
    private static final byte[] EMPTY = {};

    private final BlockingQueue<StreamObserver<PutResponse>> puts = new LinkedBlockingQueue<>();
    private final BlockingQueue<StreamObserver<WatchResponse>> watches = new LinkedBlockingQueue<>();
    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private volatile boolean busy;
    private final GrpcServices services = services();
    private final HttpServer server = HttpServer.start(
            eventLoops,
            List.of(new HttpAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    HttpAddress.Scope.ALL,
                    ClientListeners.MAX_STREAMS)),
            this::route,
            new ClientBudget(256 << 20));

    private Exchange.Listener route(Exchange exchange) {
        return Objects.requireNonNullElseGet(
                services.begin(exchange), () -> new JsonGateway(services, WebOrigins.NONE).begin(exchange));
    }

    private GrpcServices services() {
        KVGrpc.KVImplBase kv = new KVGrpc.KVImplBase() {
            @Override
            public void put(PutRequest request, StreamObserver<PutResponse> observer) {
                puts.add(observer);
            }
        };
        WatchGrpc.WatchImplBase watch = new WatchGrpc.WatchImplBase() {
            @Override
            public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
                watches.add(observer);
                return new Ignoring();
            }
        };
        return new GrpcServices(
                Map.of(KVGrpc.SERVICE_NAME, kv.bindService(), WatchGrpc.SERVICE_NAME, watch.bindService())::get,
                new CallRules(
                        1_000,
                        CompletableFuture::completedFuture,
                        () -> busy,
                        () -> true,
                        (call, failure) -> Status.INTERNAL,
                        new CallCounts(() -> "")));
    }

    private static final class Ignoring implements StreamObserver<WatchRequest> {
        @Override
        public void onNext(WatchRequest request) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    @AfterEach
    void stop() {
        server.close();
        eventLoops.shutdownGracefully();
    }

    private Socket connect(Http2Frames frames) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.getOutputStream().write(frames.toByteArray());
        return socket;
    }

    private void answer(int calls) throws InterruptedException {
        for (int i = 0; i < calls; i++) {
            StreamObserver<PutResponse> put = Objects.requireNonNull(puts.poll(60, TimeUnit.SECONDS));
            eventLoops.execute(() -> {
                put.onNext(PutResponse.getDefaultInstance());
                put.onCompleted();
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 1000", "true, 8"})
    void furtherCallsWaitAndOtherConnectionsDoNot(boolean serverIsBusy, int window) throws Exception {
        busy = serverIsBusy;
        Http2Frames frames = new Http2Frames().begin();
        for (int i = 0; i < CALLS; i++) {
            frames.headers(2 * i + 1, "KV/Put").request(2 * i + 1, EMPTY);
        }
        // Streams are not limited, so this one shows that the server has read all before it.
        frames.headers(2 * CALLS + 1, "Watch/Watch");
        try (Socket greedy = connect(frames)) {
            assertThat(watches.poll(60, TimeUnit.SECONDS)).isNotNull();
            assertThat(puts).hasSize(window);
            try (Socket other =
                    connect(new Http2Frames().begin().headers(1, "KV/Put").request(1, EMPTY))) {
                assertThat(other.isConnected() && greedy.isConnected()).isTrue();
                answer(CALLS + 1);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 1000", "true, 8"})
    void callsWithJsonWaitToo(boolean serverIsBusy, int window) throws Exception {
        busy = serverIsBusy;
        Http2Frames frames = new Http2Frames().begin();
        for (int i = 0; i < CALLS; i++) {
            frames.post(2 * i + 1, "/v3/kv/put");
        }
        try (Socket greedy = connect(frames.post(2 * CALLS + 1, "/v3/watch"))) {
            assertThat(watches.poll(60, TimeUnit.SECONDS)).isNotNull();
            assertThat(puts.size()).isLessThanOrEqualTo(window);
            assertThat(greedy.isConnected()).isTrue();
            answer(CALLS);
        }
    }

    @Test
    void aCanceledCallMakesRoomSoon() throws Exception {
        Http2Frames frames = new Http2Frames().begin();
        for (int i = 0; i < CALLS; i++) {
            frames.headers(2 * i + 1, "KV/Put").request(2 * i + 1, EMPTY);
        }
        for (int i = 0; i < WINDOW; i++) {
            frames.cancel(2 * i + 1);
        }
        try (Socket impatient = connect(frames)) {
            assertThat(impatient.isConnected()).isTrue();
            for (int i = 0; i < CALLS; i++) {
                assertThat(puts.poll(60, TimeUnit.SECONDS)).isNotNull();
            }
        }
    }
}
