package io.jangada.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.bench.measure.Load;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the client against grpc-java, which closes the connection if a client exceeds its limits. */
final class GrpcConnectionTest {
    private static final String WATCH = "/etcdserverpb.Watch/Watch";

    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Server server;
    private final GrpcConnection connection;

    GrpcConnectionTest() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .flowControlWindow(20_000)
                .maxConcurrentCallsPerConnection(2)
                .directExecutor()
                .addService(new Echo())
                .addService(new StreamEcho())
                .build()
                .start();
        connection = new GrpcConnection(thread.next(), server.getPort());
    }

    @AfterEach
    void close() {
        thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        server.shutdownNow();
    }

    @Test
    void callsBeyondAllWindowsAndTheStreamLimitGetTheirOwnResponses() throws IOException {
        List<ByteString> values = IntStream.range(0, 18)
                .mapToObj(i -> ByteString.copyFrom(Load.randomBytes(1_000_000 + i)))
                .toList();

        List<CompletableFuture<byte[]>> responses =
                values.stream().map(this::put).toList();

        for (int i = 0; i < values.size(); i++) {
            assertThat(PutResponse.parseFrom(responses.get(i).join())
                            .getPrevKv()
                            .getValue())
                    .isEqualTo(values.get(i));
        }
    }

    @Test
    void errorStatusAfterAResponseFailsTheCall() {
        assertThatThrownBy(put(ByteString.EMPTY)::join).hasMessageContaining("status 3, empty");
    }

    @Test
    void callsFailAfterTheServerHasStopped() throws InterruptedException {
        ByteString value = ByteString.copyFromUtf8("value");
        put(value).join();
        server.shutdownNow().awaitTermination();

        assertThatThrownBy(put(value)::join).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void aStreamBeyondItsWindowsReceivesEachResponseInOrder() {
        List<ByteString> sent = IntStream.range(0, 40)
                .mapToObj(i -> ByteString.copyFrom(Load.randomBytes(i % 2 == 0 ? 1_000_000 + i : i)))
                .toList();
        List<ByteString> received = new ArrayList<>();
        CompletableFuture<List<ByteString>> all = new CompletableFuture<>();

        try (GrpcConnection.Stream stream = connection.stream(WATCH, message -> {
            received.add(Answers.decode(WatchResponse.parser(), message)
                    .getEvents(0)
                    .getKv()
                    .getKey());
            if (received.size() == sent.size()) {
                all.complete(received);
            }
        })) {
            sent.forEach(key -> stream.send(watch(key)));
            assertThat(stream.await(all)).isEqualTo(sent);
        }
    }

    @Test
    void aWrongAnswerFailsTheStreamAndClosingItMakesRoomForOtherCalls() {
        // The server allows two streams.
        for (int i = 0; i < 3; i++) {
            try (GrpcConnection.Stream stream = connection.stream(WATCH, message -> Answers.require(false, "test"))) {
                stream.send(watch(ByteString.EMPTY));
                assertThatThrownBy(() -> stream.await(new CompletableFuture<>()))
                        .hasMessageContaining("wrong answer: test");
            }
        }
    }

    private static WatchRequest watch(ByteString key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                .build();
    }

    private CompletableFuture<byte[]> put(ByteString value) {
        return connection.call(EtcdRequest.PUT_PATH, EtcdRequest.put(ByteString.EMPTY, value));
    }

    private static final class StreamEcho extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    KeyValue.Builder pair = KeyValue.newBuilder()
                            .setKey(request.getCreateRequest().getKey());
                    out.onNext(WatchResponse.newBuilder()
                            .addEvents(Event.newBuilder().setKv(pair))
                            .build());
                }

                @Override
                public void onError(Throwable problem) {}

                @Override
                public void onCompleted() {
                    out.onCompleted();
                }
            };
        }
    }

    private static final class Echo extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> out) {
            PutResponse.Builder response = PutResponse.newBuilder();
            out.onNext(response.setPrevKv(response.getPrevKv().toBuilder().setValue(request.getValue()))
                    .build());
            if (request.getValue().isEmpty()) {
                out.onError(Status.INVALID_ARGUMENT.withDescription("empty").asException());
            } else {
                out.onCompleted();
            }
        }
    }
}
