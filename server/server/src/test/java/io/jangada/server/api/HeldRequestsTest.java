package io.jangada.server.api;

import static io.jangada.server.api.FrameClient.OPEN_WINDOW;
import static io.jangada.server.api.FrameClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.LeaderKey;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.election.ProclaimRequest;
import io.jangada.etcd.election.ResignRequest;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.WatchCancelRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchCreateRequest.FilterType;
import io.jangada.etcd.rpc.WatchProgressRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Http2Frames;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a request is charged as long as the server holds it, and that streams take turns. */
@Execution(ExecutionMode.CONCURRENT)
class HeldRequestsTest {
    private static final int SIZE = 15_000;
    private static final ByteString LARGE = bytes("v".repeat(SIZE));
    private static final UnknownFieldSet PADDING = UnknownFieldSet.newBuilder()
            .addField(
                    999,
                    UnknownFieldSet.Field.newBuilder().addLengthDelimited(LARGE).build())
            .build();
    private static final DeleteRangeRequest DELETION = DeleteRangeRequest.newBuilder()
            .setKey(bytes("a"))
            .setRangeEnd(bytes("b"))
            .build();

    private final TestPort port = new TestPort();
    private final KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);
    private final FrameClient client;

    HeldRequestsTest() throws IOException {
        client = new FrameClient(port);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        port.close();
    }

    @Test
    void aReflectionRequestStaysChargedUntilItsClientReads() throws IOException {
        client.setWindow(0);
        int stream = client.open("/" + ReflectionService.NAME + "/ServerReflectionInfo");
        ServerReflectionRequest.Builder list = ServerReflectionRequest.newBuilder();
        client.send(stream, list.setListServices("").setUnknownFields(PADDING).build());
        client.awaitServer();
        assertThat(port.memory().usedBytes(Use.REQUESTS)).isGreaterThan(SIZE);
        client.setWindow(OPEN_WINDOW);
        assertThat(ServerReflectionResponse.parseFrom(client.next(stream)).hasListServicesResponse())
                .isTrue();
    }

    @Test
    void aHealthWatchIsChargedWithItsRequest() throws IOException {
        client.setWindow(0);
        client.call(
                "/grpc.health.v1.Health/Watch",
                HealthCheckRequest.newBuilder().setServiceBytes(LARGE).build());
        await(() -> port.memory().usedBytes(Use.LASTING) > 3 * SIZE);
    }

    @Test
    void aRequestBetweenFragmentsStaysChargedAndPrecedesTheNextWatch() throws IOException {
        ByteString value = ByteString.copyFrom(new byte[1 << 20]);
        for (int i = 0; i < 3; i++) {
            kv.put(PutRequest.newBuilder()
                    .setKey(bytes("a" + i))
                    .setValue(value)
                    .build());
        }
        int stream = watch(client, 3, allKeys().setPrevKv(true).setFragment(true));
        kv.deleteRange(DELETION);
        assertThat(client.readContent()).isEqualTo(stream);
        client.send(
                stream,
                WatchRequest.newBuilder()
                        .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                        .setUnknownFields(PADDING)
                        .build());
        client.awaitServer();
        assertThat(port.memory().usedBytes(Use.REQUESTS)).isGreaterThan(SIZE);

        client.setWindow(OPEN_WINDOW);
        int events = 0;
        WatchResponse next;
        do {
            next = WatchResponse.parseFrom(client.next(stream));
            events += next.getEventsCount();
        } while (!next.getCanceled());
        assertThat(events).isEqualTo(3);
    }

    /** Both streams become writable at the same time, the busy one first. Its progress report ends its work. */
    @Test
    void watchesWhoseFiltersDropAllEventsLetOtherStreamsSend() throws IOException {
        for (int i = 0; i < 20; i++) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int j = 0; j < 100; j++) {
                puts.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("a" + i + "/" + j));
            }
            kv.txn(puts.build());
        }
        client.setWindow(OPEN_WINDOW);
        int busy = watch(client, 3_000, allKeys().addFilters(FilterType.NODELETE));
        int other = watch(client, 1, allKeys());
        try (FrameClient observer = new FrameClient(port)) {
            int last = watch(observer, 1, allKeys());
            client.setWindow(0);
            client.awaitServer();
            kv.deleteRange(DELETION);
            assertThat(observer.readContent()).isEqualTo(last);
        }
        client.send(
                busy,
                WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .build());
        client.setWindow(OPEN_WINDOW);
        int first;
        do {
            first = client.readContent();
        } while (first != busy && first != other);
        assertThat(first).isEqualTo(other);
        assertThat(WatchResponse.parseFrom(client.next(busy)).getWatchId()).isEqualTo(-1);
    }

    static Stream<Arguments> callsWithCommands() {
        LeaderKey leader = LeaderKey.newBuilder().setKey(LARGE).build();
        return Stream.of(
                Arguments.of(
                        "/v3lockpb.Lock/Lock",
                        LockRequest.newBuilder().setName(LARGE).setLease(1).build()),
                Arguments.of(
                        "/v3electionpb.Election/Campaign",
                        CampaignRequest.newBuilder().setValue(LARGE).build()),
                Arguments.of(
                        "/v3electionpb.Election/Proclaim",
                        ProclaimRequest.newBuilder().setLeader(leader).build()),
                Arguments.of(
                        "/v3electionpb.Election/Resign",
                        ResignRequest.newBuilder().setLeader(leader).build()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("callsWithCommands")
    void aCanceledCallStaysChargedBeyondItsDeadlineWhileItsCommandIsPending(String method, MessageLite request)
            throws IOException, InterruptedException {
        client.awaitServer();
        int calls = port.node().calls();
        port.node().hangNext();
        int stream = client.newStream();
        client.send(new Http2Frames()
                .headers(stream, method, "grpc-timeout", "10m")
                .request(stream, request.toByteArray()));
        await(() -> port.node().calls() > calls);
        client.send(new Http2Frames().cancel(stream));
        client.awaitServer();
        // The deadline of the call passes.
        Thread.sleep(10);

        assertChargedWhilePending();
    }

    @Test
    void theCommandWithWhichACanceledLockLeavesTheLineIsCharged() throws IOException {
        LockRequest lock = LockRequest.newBuilder().setName(LARGE).build();
        client.next(client.call("/v3lockpb.Lock/Lock", lock));
        int waiter = client.call("/v3lockpb.Lock/Lock", lock);
        await(() -> port.store().watches().count() == 2);
        int calls = port.node().calls();
        port.node().hangNext();
        client.send(new Http2Frames().cancel(waiter));
        await(() -> port.node().calls() > calls);
        assertChargedWhilePending();
    }

    private void assertChargedWhilePending() throws IOException {
        // The event loop runs its overdue timers between these two calls at the latest.
        client.awaitServer();
        client.awaitServer();
        assertThat(chargedBytes()).isGreaterThanOrEqualTo(3 * SIZE);
        port.node().endHangs();
        await(() -> chargedBytes() < 3 * SIZE);
    }

    @Test
    void aCanceledStreamStaysChargedWhileItsReadWaitsForAThread() throws IOException {
        ThreadPoolExecutor threads = port.backend().readPool().small();
        CountDownLatch released = new CountDownLatch(1);
        try {
            TestPort.block(threads, released);
            int stream = client.call(
                    "/v3electionpb.Election/Observe",
                    LeaderRequest.newBuilder().setName(LARGE).build());
            await(() -> !threads.getQueue().isEmpty());
            client.send(new Http2Frames().cancel(stream));
            client.awaitServer();
            assertThat(chargedBytes()).isGreaterThan(3 * SIZE);
        } finally {
            released.countDown();
        }
        await(() -> chargedBytes() < 3 * SIZE);
    }

    private long chargedBytes() {
        synchronized (port.memory()) {
            return Stream.of(Use.values()).mapToLong(port.memory()::usedBytes).sum();
        }
    }

    /** Opens a stream with this many equal watches, and returns it. */
    private static int watch(FrameClient connection, int count, WatchCreateRequest.Builder options) throws IOException {
        int stream = connection.open("Watch/Watch");
        for (int i = 0; i < count; i++) {
            connection.send(
                    stream, WatchRequest.newBuilder().setCreateRequest(options).build());
        }
        for (int i = 0; i < count; i++) {
            assertThat(WatchResponse.parseFrom(connection.next(stream)).getCanceled())
                    .isFalse();
        }
        return stream;
    }

    private static WatchCreateRequest.Builder allKeys() {
        return WatchCreateRequest.newBuilder().setKey(DELETION.getKey()).setRangeEnd(DELETION.getRangeEnd());
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
