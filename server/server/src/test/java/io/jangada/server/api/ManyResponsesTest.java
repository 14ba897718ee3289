package io.jangada.server.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.admin.UsageResponse;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchProgressRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Http2Frames;
import io.jangada.server.net.Limit;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes a server owe more responses than fit into its budget, mostly one large item to many clients. */
class ManyResponsesTest {
    private static final int CLIENTS = 50;
    private static final int LARGE_BYTES = 1 << 20;
    private static final ByteString KEY = ByteString.copyFromUtf8("e/1");
    private static final WatchRequest WATCH = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();

    private final ClientBudget budget = new ClientBudget(16 << 20);
    private final TestPort port = new TestPort(budget);
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void close() throws IOException, InterruptedException {
        try (port) {
            for (Socket socket : sockets) {
                socket.close();
            }
            port.node().endHangs();
            MemoryLimitsTest.awaitFree(budget);
        }
    }

    @Test
    void unreadEventsStayWithinTheBudget() throws IOException, InterruptedException {
        for (int i = 0; i < CLIENTS; i++) {
            awaitMessage(call("Watch/Watch", WATCH.toByteArray()));
        }
        put(LARGE_BYTES);
        assertBoundedUntilClientsAreRevoked();
    }

    @Test
    void unreadLeadersStayWithinTheBudget() throws IOException, InterruptedException {
        put(LARGE_BYTES);
        LeaderRequest request =
                LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")).build();
        for (int i = 0; i < CLIENTS; i++) {
            beginRead("/v3electionpb.Election/Leader", request.toByteArray());
        }

        assertBoundedUntilClientsAreRevoked();
    }

    @Test
    void unreadRolesStayWithinTheBudget() throws IOException, InterruptedException {
        AuthRoleAddRequest role =
                AuthRoleAddRequest.newBuilder().setName("r".repeat(LARGE_BYTES)).build();
        assertThat(port.client()
                        .build(AuthGrpc.AuthBlockingStub.class)
                        .roleAdd(role)
                        .hasHeader())
                .isTrue();
        for (int i = 0; i < CLIENTS; i++) {
            beginRead("Auth/RoleList", new byte[0]);
        }
        assertBoundedUntilClientsAreRevoked();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Maintenance/Alarm", "Maintenance/Status", "Cluster/MemberList", "/jangada.admin.Admin/State"})
    void listsWaitForMemory(String method) throws IOException, InterruptedException {
        for (int i = 0; i < 1_000; i++) {
            Alarm alarm = new Alarm(Long.MAX_VALUE - i, Alarm.Type.CORRUPT, "");
            port.node()
                    .propose(KvCommands.encode(new AlarmChangeRequest(true, alarm)))
                    .join();
        }
        port.node().become(manyMembers());
        Charge others = fillBudget();
        Socket socket;
        try (others) {
            socket = call(method, new byte[0]);
            await("a waiting list", budget::hasWaiting);
        }
        awaitMessage(socket);
    }

    /** A scan before the wait would lack the last key, or run twice. The size of its result is not known yet. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aUsageWaitsForMemoryBeforeItsScan(int keys) throws Exception {
        for (int i = 0; i < keys; i++) {
            putKey(i + "k".repeat(200));
        }
        Future<UsageResponse> usage;
        Charge others = fillBudget();
        try (others) {
            usage = port.client()
                    .build(AdminGrpc.AdminFutureStub.class)
                    .usage(UsageRequest.newBuilder().setLimit(1_000).build());
            await("a waiting usage", () -> budget.hasWaiting() || usage.isDone());
            putKey("last");
        }
        assertThat(usage.get().getGroupCount()).isEqualTo(keys + 1);
    }

    private void putKey(String key) {
        port.node()
                .propose(KvCommands.encode(
                        new io.jangada.kv.model.PutRequest(Bytes.of(key), Bytes.EMPTY, 0, false, false, false)))
                .join();
    }

    /** The check refers to its request until the node answers or the deadline passes. */
    @Test
    void aCanceledHealthCheckStaysCharged() throws IOException {
        port.node().hangNext();
        Socket socket = connect();
        Http2Frames frames = new Http2Frames().begin().get(1, "/health").cancel(1);
        socket.getOutputStream()
                .write(frames.headers(3, "Watch/Watch")
                        .request(3, WATCH.toByteArray())
                        .toByteArray());
        awaitMessage(socket);
        assertThat(budget.usedBytes(Use.WORK)).isGreaterThan(10 << 10);
    }

    @Test
    void aConnectionGetsOneShortResponseWhileTheBudgetIsFull() throws IOException, InterruptedException {
        port.tolerateSlowClients();
        Http2Frames frames = new Http2Frames().begin().setting((char) 4, 1);
        Socket socket = connect();
        Charge others = fillBudget();
        try (others) {
            socket.getOutputStream()
                    .write(frames.get(1, "/version").get(3, "/version").toByteArray());
            awaitMessage(socket);
            await("the second request", budget::hasWaiting);
        }
        awaitMessage(socket);
    }

    /** The server handles no requests of a stream whose client cannot receive. */
    @Test
    void streamsThatKeepRequestsWaitingAreRevoked() throws IOException, InterruptedException {
        Http2Frames frames = new Http2Frames().begin().setting((char) 4, 0);
        for (int stream = 1; stream < 20; stream += 2) {
            frames.headers(stream, "Watch/Watch").data(stream, new byte[15_000]);
        }
        connect().getOutputStream().write(frames.toByteArray());
        try (Charge other = otherClient()) {
            await("ten streams", () -> budget.usedBytes(Use.REQUESTS) >= 150_000);
            other.await(2 * budget.limitBytes(), () -> {});
            await("a revoked stream", () -> budget.refusals(Limit.STALLED_CLIENT) > 0);
        }
    }

    private static Membership manyMembers() {
        TreeMap<NodeId, MemberInfo> info = new TreeMap<>(TestPort.members(0x9).info());
        for (int id = 1; id <= 10; id++) {
            info.put(NodeId.of(id), MemberInfo.at("peers=http://a:1 clients=http://b:1" + ",http://b:1".repeat(300)));
        }
        return new Membership(List.copyOf(info.keySet()), List.of(), List.of(), new TreeMap<>(), info, 0x9);
    }

    /** Netty closes a stream only after its reset is sent, which such a client prevents. */
    @Test
    void revokedCallsFreeTheirMemoryAlthoughTheClientDoesNotReadItsSocket() throws IOException, InterruptedException {
        put(LARGE_BYTES);
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        Http2Frames frames = new Http2Frames().begin().setting((char) 4, Integer.MAX_VALUE);
        for (int i = 0; i < 20; i++) {
            addRead(frames, 2 * i + 1, "KV/Range", get.toByteArray());
        }
        connect().getOutputStream().write(frames.toByteArray());
        await("a revoked call", () -> budget.refusals(Limit.STALLED_CLIENT) > 0);
        try (Charge other = otherClient()) {
            AtomicBoolean served = new AtomicBoolean();
            other.await(budget.limitBytes() / 4 * 3, () -> served.set(true));
            await("free memory", served::get);
        }
    }

    @Test
    void aWatchThatWaitsForMemoryKeepsItsOrder() throws InterruptedException {
        put(100_000);
        Received<WatchResponse> responses = new Received<>();
        var requests = port.client().build(WatchGrpc.WatchStub.class).watch(responses);
        WatchRequest.Builder withPrevious = WATCH.toBuilder();
        withPrevious.getCreateRequestBuilder().setPrevKv(true);
        requests.onNext(withPrevious.build());
        long start = responses.next().getHeader().getRevision();

        // Small requests pass a full budget, but the event with the large previous value does not.
        Charge others = fillBudget();
        try (others) {
            put(1);
            await("a waiting watch", budget::hasWaiting);
            put(2);
            requests.onNext(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }

        assertThat(responses.next(3))
                .extracting(response -> response.getHeader().getRevision() - start, WatchResponse::getEventsCount)
                .containsExactly(tuple(1L, 1), tuple(2L, 1), tuple(2L, 0));
    }

    /** Without a majority, renewals stay in memory until their deadline, also after their stream has ended. */
    @Test
    void emptyRenewalsWaitForMemory() throws IOException, InterruptedException {
        for (int i = 0; i < 10_000; i++) {
            port.node().hangNext();
        }
        // The renewals of one stream fit into the allowance of the connection, but not those of two.
        byte[] renewals = new byte[5 * 30];
        Charge others = fillBudget();
        try (others) {
            OutputStream output = connect().getOutputStream();
            output.write(new Http2Frames()
                    .begin()
                    .headers(1, "Lease/LeaseKeepAlive")
                    .data(1, renewals)
                    .toByteArray());
            await("30 renewals", () -> budget.usedBytes(Use.WORK) >= 2 * budget.limitBytes() + 30 * 400);
            output.write(new Http2Frames()
                    .cancel(1)
                    .headers(3, "Lease/LeaseKeepAlive")
                    .data(3, renewals)
                    .toByteArray());
            await("a waiting renewal", budget::hasWaiting);
        }
    }

    private Charge otherClient() {
        return requireNonNull(budget.open(InetAddress.getLoopbackAddress(), Runnable::run))
                .charge(limit -> {});
    }

    private Charge fillBudget() {
        Charge charge = otherClient();
        charge.add(Use.WORK, 2 * budget.limitBytes());
        return charge;
    }

    private void put(int valueBytes) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        assertThat(port.client().build(KVGrpc.KVBlockingStub.class).put(request).hasHeader())
                .isTrue();
    }

    /** Starts a call on a new connection, on which the server may send only 64 KiB. */
    private Socket call(String method, byte[] request) throws IOException {
        Socket socket = connect();
        socket.getOutputStream()
                .write(new Http2Frames()
                        .begin()
                        .headers(1, method)
                        .request(1, request)
                        .toByteArray());
        return socket;
    }

    private void beginRead(String method, byte[] request) throws IOException {
        Http2Frames frames = new Http2Frames().begin();
        addRead(frames, 1, method, request);
        connect().getOutputStream().write(frames.toByteArray());
    }

    /** A canceled read stays charged until its deadline, and each test waits until all memory is free. */
    private static void addRead(Http2Frames frames, int stream, String method, byte[] request) {
        frames.headers(stream, method, "grpc-timeout", "5S").request(stream, request);
    }

    private Socket connect() throws IOException {
        URI address = URI.create("http://" + port.authority());
        Socket socket = new Socket(address.getHost(), address.getPort());
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static void awaitMessage(Socket socket) throws IOException {
        DataInputStream input = new DataInputStream(socket.getInputStream());
        int lengthAndType;
        do {
            lengthAndType = input.readInt();
            input.skipNBytes(5 + (lengthAndType >>> 8));
        } while ((lengthAndType & 0xff) != 0);
    }

    /** A response is charged twice while it is encoded, so the sum can exceed the budget for a moment. */
    private void assertBoundedUntilClientsAreRevoked() throws InterruptedException {
        await("a revoked call", () -> {
            assertThat(budget.usedBytes(Use.WORK)).isLessThan(2 * budget.limitBytes());
            return budget.refusals(Limit.STALLED_CLIENT) > 0;
        });
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("waiting for " + what).isNegative();
            Thread.sleep(5);
        }
    }
}
