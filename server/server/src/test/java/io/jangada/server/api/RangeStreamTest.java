package io.jangada.server.api;

import static io.jangada.server.api.TestUsers.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RangeStreamResponse;
import io.jangada.kv.model.Permission;
import io.jangada.server.net.BudgetTime;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Limit;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests RangeStream on a server whose budget is smaller than the ranges. */
class RangeStreamTest {
    private static final int MIB = 1 << 20;
    private static final int KEYS = 100;
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(bytes("a/"))
            .setRangeEnd(bytes("a0"))
            .build();

    private final TestPort port = new TestPort(new ClientBudget(16 * MIB));

    /** The client accepts messages of 4 MiB, as most do, and lets the server send only what it reads. */
    private final ManagedChannel channel = connect();

    /** A stalled stream fills the window of its whole connection. */
    private final ManagedChannel second = connect();

    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);

    private ManagedChannel connect() {
        return NettyChannelBuilder.forTarget(port.authority())
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .build();
    }

    @AfterEach
    void close() {
        second.shutdownNow();
        channel.shutdownNow();
        port.close();
    }

    @Test
    void theMergedPartsAreTheResponseOfRange() throws InterruptedException {
        fill();
        for (RangeRequest.Builder request : List.of(
                ALL.toBuilder(),
                ALL.toBuilder().setLimit(3),
                ALL.toBuilder().setLimit(40).setSortOrder(RangeRequest.SortOrder.ASCEND),
                ALL.toBuilder().setRevision(50).setSerializable(true),
                ALL.toBuilder().setKeysOnly(true),
                ALL.toBuilder().setCountOnly(true),
                ALL.toBuilder().setKey(bytes("a/7")).clearRangeEnd(),
                ALL.toBuilder().setKey(bytes("a/none")))) {
            RangeResponse whole = kv.withMaxInboundMessageSize(64 * MIB).range(request.build());
            // The text of a failed comparison would have the size of the range.
            assertThat(merged(kv.rangeStream(request.build())).equals(whole))
                    .as("%s", request)
                    .isTrue();
        }
        MemoryLimitsTest.awaitFree(port.memory());
    }

    @Test
    void aSlowClientNeedsLittleMemoryAndSeesOneRevision() throws InterruptedException {
        fill();
        Iterator<RangeStreamResponse> parts = kv.rangeStream(ALL);
        int firstKeys = parts.next().getRangeResponse().getKvsCount();
        assertThat(port.memory().usedBytes(Use.WORK)).isBetween((long) MIB, 3L * MIB);
        kv.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ALL.getKey())
                .setRangeEnd(ALL.getRangeEnd())
                .build());
        kv.compact(CompactionRequest.newBuilder().setRevision(KEYS + 2).build());
        RangeResponse rest = merged(parts);
        assertThat(firstKeys + rest.getKvsCount()).isEqualTo(KEYS);
        assertThat(rest.getCount()).isEqualTo(KEYS);
        assertThat(rest.getHeader().getRevision()).isEqualTo(KEYS + 1);
        MemoryLimitsTest.awaitFree(port.memory());
    }

    @Test
    void theLastMessageOfAPageHasPairs() {
        fill();
        kv.rangeStream(ALL.toBuilder().setLimit(50).build())
                .forEachRemaining(part ->
                        assertThat(part.getRangeResponse().getKvsCount()).isPositive());
    }

    @Test
    void aSteadyReaderKeepsItsStreamAndAStalledOneLosesOnlyThat() throws InterruptedException {
        fill();

        List<RangeStreamResponse> parts = new ArrayList<>();
        kv.rangeStream(ALL).forEachRemaining(part -> {
            parts.add(part);
            BudgetTime.pass(port.memory(), 10);
        });
        assertThat(merged(parts.iterator()).getKvsCount()).isEqualTo(KEYS);

        Iterator<RangeStreamResponse> stalled = kv.rangeStream(ALL);
        stalled.next();
        ManyResponsesTest.await("the end of the stream", () -> {
            BudgetTime.pass(port.memory(), 100);
            return port.memory().refusals(Limit.RESPONSE_TIME) > 0;
        });
        assertThatThrownBy(() -> merged(stalled)).hasMessageContaining("RST_STREAM");
        assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);
    }

    @Test
    void aStalledReaderDelaysNoCompactionAndContinuesIfItsRevisionExists() {
        fill();
        RangeRequest page = ALL.toBuilder().setLimit(90).build();
        RangeResponse whole = merged(kv.rangeStream(page));
        Iterator<RangeStreamResponse> old = KVGrpc.newBlockingStub(second)
                .rangeStream(ALL.toBuilder().setRevision(KEYS).build());
        Iterator<RangeStreamResponse> current = kv.rangeStream(page);
        assertThat(old.hasNext() && current.hasNext()).isTrue();
        KVGrpc.KVBlockingStub operator = port.client().build(KVGrpc.KVBlockingStub.class);
        operator.put(PutRequest.newBuilder().setKey(bytes("a/77")).build());
        operator.compact(CompactionRequest.newBuilder()
                .setRevision(KEYS + 1)
                .setPhysical(true)
                .build());
        assertThat(merged(current).equals(whole)).isTrue();
        assertThatThrownBy(() -> merged(old)).hasMessageContaining("has been compacted");
        closeStore();
    }

    @Test
    void aRangeThatHasWaitedForMemoryReleasesTheExcess() throws InterruptedException {
        fill();
        ThreadPoolExecutor large = port.backend().readPool().large();
        CountDownLatch released = new CountDownLatch(1);
        TestPort.block(large, released);
        Iterator<RangeStreamResponse> parts = kv.rangeStream(ALL);
        ManyResponsesTest.await("a large read", () -> !large.getQueue().isEmpty());
        try (Charge others = requireNonNull(port.memory().open(InetAddress.getLoopbackAddress(), Runnable::run))
                .charge(limit -> {})) {
            others.add(Use.WORK, 32 * MIB);
            released.countDown();
            ManyResponsesTest.await("a waiting range", port.memory()::hasWaiting);
        }
        parts.next();
        // The range needs 1 MiB and twice its largest pair. The rest is for the parts that are not sent yet.
        assertThat(port.memory().usedBytes(Use.WORK)).isBetween((long) MIB, MIB + 2L * KEYS * 4_200 + MIB / 2);
    }

    @Test
    void aClientThatLeavesReleasesTheStore() throws InterruptedException {
        fill();
        // A canceled call stays charged until its deadline.
        kv.withDeadlineAfter(5, TimeUnit.SECONDS).rangeStream(ALL).next();
        channel.shutdownNow();
        MemoryLimitsTest.awaitFree(port.memory());
        closeStore();
    }

    @Test
    void aServerThatStopsReleasesTheStore() {
        fill();
        kv.rangeStream(ALL).next();
        port.stopAtOnce();
        closeStore();
    }

    /** The store closes only when no read uses it. */
    private void closeStore() {
        CompletableFuture.runAsync(port.store()::close)
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void aLargeRangeNeedsThePermissionForAllItsKeys() {
        fill();
        TestUsers users = new TestUsers(port);
        users.add("all", Permission.Type.READ, "a/");
        users.add("some", Permission.Type.READ, "a/1");
        assertThat(merged(users.client("all", KVGrpc.KVBlockingStub.class).rangeStream(ALL))
                        .getKvsCount())
                .isEqualTo(KEYS);
        assertThatThrownBy(users.client("some", KVGrpc.KVBlockingStub.class).rangeStream(ALL)::next)
                .hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
    }

    @Test
    void errorsAreThoseOfEtcd() {
        assertError(ALL.toBuilder().clearKey(), "INVALID_ARGUMENT: etcdserver: key is not provided");
        assertError(
                ALL.toBuilder().setRevision(9),
                "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
        assertError(
                ALL.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND),
                "UNIMPLEMENTED: RangeStream does not support custom sort orders");
        assertError(
                ALL.toBuilder().setMaxCreateRevision(1),
                "UNIMPLEMENTED: RangeStream does not support revision filters");
    }

    private void assertError(RangeRequest.Builder request, String message) {
        assertThatThrownBy(kv.rangeStream(request.build())::next).hasMessage(message);
    }

    /** Merges the parts, of which only the last one may have other fields than pairs. */
    private static RangeResponse merged(Iterator<RangeStreamResponse> stream) {
        List<RangeResponse> parts = new ArrayList<>();
        stream.forEachRemaining(part -> parts.add(part.getRangeResponse()));
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        for (RangeResponse part : parts) {
            assertThat(whole.clone().clearKvs().build()).isEqualTo(RangeResponse.getDefaultInstance());
            whole.mergeFrom(part);
        }
        return whole.build();
    }

    /** Writes about 20 MiB. */
    private void fill() {
        for (int i = 0; i < KEYS; i++) {
            kv.put(PutRequest.newBuilder()
                    .setKey(bytes("a/" + i))
                    .setValue(ByteString.copyFrom(new byte[i * 4_200]))
                    .build());
        }
    }
}
