package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends calls of an ordinary gRPC client to a member that has had no leader since its start. */
@Timeout(120)
class StartingMemberTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private final TestServers servers;
    private final ManagedChannel client;

    StartingMemberTest(@TempDir Path folder) throws IOException {
        servers = new TestServers(folder, 2, Map.of());
        client =
                NettyChannelBuilder.forTarget(servers.address(0)).usePlaintext().build();
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        servers.close();
    }

    @Test
    void withoutDataItCompletesNoConnectionButShowsItsStatus() {
        servers.start(0);
        assertThatThrownBy(
                        () -> kv().withDeadlineAfter(500, TimeUnit.MILLISECONDS).put(put()))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");
        assertThat(servers.endpoint(0)
                        .maintenance()
                        .status(StatusRequest.getDefaultInstance())
                        .getErrorsList())
                .containsExactly("etcdserver: no leader");
        assertThat(client.getState(false)).isEqualTo(ConnectivityState.CONNECTING);

        servers.start(1);
        assertThat(kv().put(put()).getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void withDataItServesOnlyClientsThatWantThisMember() {
        servers.start(0, 1);
        assertThat(servers.endpoint(0).kv().put(put()).hasHeader()).isTrue();
        servers.stop(0, 1);
        servers.start(0);

        RangeRequest read =
                RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
        assertThat(servers.endpoint(0).kv().range(read).getCount()).isOne();
        assertThatThrownBy(
                        () -> kv().withDeadlineAfter(500, TimeUnit.MILLISECONDS).range(read))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");
        assertThat(client.getState(false)).isEqualTo(ConnectivityState.CONNECTING);

        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        long startNanos = System.nanoTime();
        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        ClientInterceptors.intercept(
                                servers.endpoint(0).channel(), MetadataUtils.newAttachHeadersInterceptor(headers)),
                        WatchGrpc.getWatchMethod(),
                        CallOptions.DEFAULT,
                        WatchRequest.getDefaultInstance()))
                .hasMessageStartingWith("UNAVAILABLE: etcdserver: this member cannot serve the stream (no leader)");
        assertThat(System.nanoTime() - startNanos)
                .as("the pause for clients that have none")
                .isGreaterThan(200_000_000);

        servers.start(1);
        assertThat(kv().range(read).getCount()).isOne();
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(client).withWaitForReady();
    }

    private static PutRequest put() {
        return PutRequest.newBuilder().setKey(KEY).build();
    }
}
