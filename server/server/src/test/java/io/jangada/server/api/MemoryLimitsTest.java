package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpRequestWriter;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.SplitHttpResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.server.net.BudgetTime;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Limit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests large requests and responses on a server with little memory: each call gets a response and then releases its
 * memory.
 */
@Execution(ExecutionMode.CONCURRENT)
class MemoryLimitsTest {
    private static final int MIB = 1 << 20;
    private static final RangeRequest EVERYTHING = RangeRequest.newBuilder()
            .setKey(bytes("big/"))
            .setRangeEnd(bytes("big0"))
            .build();

    /** The same in an order in which the server cannot send the pairs while it reads them. */
    private static final RangeRequest SORTED =
            EVERYTHING.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build();

    /** A response may use 28 MiB, that is, pairs of 14 MiB, because each pair exists twice. */
    private final TestPort port = new TestPort(new ClientBudget(32 * MIB));

    /** A factory has one connection to a server, and requests arrive in the order in which they were sent. */
    private final ClientFactory connection = ClientFactory.builder().build();

    private final KVGrpc.KVBlockingStub kv = port.client().factory(connection).build(KVGrpc.KVBlockingStub.class);

    @AfterEach
    void close() {
        connection.close();
        port.close();
    }

    @Test
    void concurrentLargeReadsWaitForMemory() throws Exception {
        readConcurrently(EVERYTHING);
    }

    @Test
    void concurrentLargeSortedReadsWaitForMemory() throws Exception {
        readConcurrently(SORTED);
    }

    /** Executes 16 reads of 6 MiB at once. On a slow machine, the last ones can reach their deadline. */
    private void readConcurrently(RangeRequest request) throws Exception {
        port.tolerateSlowClients();
        fill(6);
        ExecutorService threads = Executors.newFixedThreadPool(16);
        List<CompletableFuture<String>> readers = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            readers.add(CompletableFuture.supplyAsync(() -> read(request), threads));
        }
        // A small response does not wait for the large ones of another connection.
        KVGrpc.KVBlockingStub other = port.client().build(KVGrpc.KVBlockingStub.class);
        assertThat(other.range(EVERYTHING.toBuilder().setKeysOnly(true).build()).getKvsCount())
                .isEqualTo(6);
        List<String> outcomes = new ArrayList<>();
        for (CompletableFuture<String> reader : readers) {
            outcomes.add(reader.get());
        }
        threads.shutdown();
        assertThat(outcomes)
                .allMatch(outcome -> outcome.equals("6 pairs")
                        || outcome.equals("RESOURCE_EXHAUSTED etcdserver: too many requests"));
        assertAllMemoryFree();
        assertThat(outcomes).filteredOn("6 pairs"::equals).hasSizeGreaterThanOrEqualTo(request.equals(SORTED) ? 2 : 6);
    }

    private String read(RangeRequest request) {
        try {
            return kv.range(request).getKvsCount() + " pairs";
        } catch (StatusRuntimeException e) {
            return text(e);
        }
    }

    @Test
    void aResponseLargerThanAllMemoryIsRejectedWithAdvice() throws InterruptedException {
        fill(20);
        assertThat(read(SORTED))
                .startsWith("RESOURCE_EXHAUSTED etcdserver: the answer needs more than 28 MiB of memory")
                .contains("read the range in parts (limit)");
        RangeResponse part = kv.range(SORTED.toBuilder().setLimit(10).build());
        assertThat(part.getKvsCount()).isEqualTo(10);
        assertThat(part.getCount()).isEqualTo(20);
        assertAllMemoryFree();
    }

    @Test
    void aRangeInKeyOrderMayBeLargerThanAllMemory() throws InterruptedException {
        fill(40);
        RangeResponse all = kv.range(EVERYTHING);
        assertThat(all.getCount()).isEqualTo(40);
        assertThat(all.getMore()).isFalse();
        assertThat(all.getHeader())
                .isEqualTo(kv.range(EVERYTHING.toBuilder().setCountOnly(true).build())
                        .getHeader());
        assertThat(all.getKvsList())
                .hasSize(40)
                .isSortedAccordingTo(Comparator.comparing(pair -> pair.getKey().toStringUtf8()))
                .allMatch(pair -> pair.getValue().size() == MIB && pair.getVersion() == 1);
        RangeResponse part = kv.range(EVERYTHING.toBuilder().setLimit(35).build());
        assertThat(part.getKvsList()).isEqualTo(all.getKvsList().subList(0, 35));
        assertThat(part.getCount()).isEqualTo(40);
        assertThat(part.getMore()).isTrue();
        assertAllMemoryFree();
    }

    @Test
    void aWriteWithATooLargeResponseReportsThatItWasApplied() throws InterruptedException {
        fill(20);
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(bytes("a"))))
                .addSuccess(RequestOp.newBuilder().setRequestRange(EVERYTHING));
        assertThatThrownBy(() -> kv.txn(txn.build()))
                .hasMessageStartingWith("INTERNAL: etcdserver: the request was applied at revision 22, but");
        // A branch that changes nothing is rejected like a read.
        txn.setSuccess(0, RequestOp.newBuilder().setRequestRange(EVERYTHING));
        txn.addFailure(
                RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("a"))));
        assertThatThrownBy(() -> kv.txn(txn.build())).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() -> kv.deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(EVERYTHING.getKey())
                        .setRangeEnd(EVERYTHING.getRangeEnd())
                        .setPrevKv(true)
                        .build()))
                .hasMessageStartingWith("INTERNAL: etcdserver: the request was applied at revision 23, but");
        assertThat(kv.range(EVERYTHING).getCount()).isZero();
        assertThat(kv.range(EVERYTHING.toBuilder().setRevision(22).build()).getCount())
                .isEqualTo(20);
        // The failed calls hold no history, so a physical compaction ends.
        kv.compact(
                CompactionRequest.newBuilder().setRevision(23).setPhysical(true).build());
        assertAllMemoryFree();
    }

    @Test
    void aClientThatDoesNotReadItsResponseLosesItsCall() throws InterruptedException {
        checkUnread(SORTED, 10 * MIB);
    }

    @Test
    void aClientThatDoesNotReadARangeInKeyOrderLosesItsCall() throws InterruptedException {
        checkUnread(EVERYTHING, 3 * MIB);
    }

    private void checkUnread(RangeRequest request, long memoryBytes) throws InterruptedException {
        fill(10);
        SplitHttpResponse untaken = web().execute(HttpRequest.of(
                        headers("KV/Range").toBuilder()
                                .add("grpc-timeout", "5S")
                                .build(),
                        HttpData.wrap(message(request.toByteArray()))))
                .split();
        assertThat(untaken.headers().join().get("grpc-status")).isNull();
        assertThat(port.memory().usedBytes(Use.WORK)).isGreaterThanOrEqualTo(memoryBytes);
        // The client gets three seconds after its deadline.
        BudgetTime.pass(port.memory(), 5 + 3);
        assertAllMemoryFree();
        assertThatThrownBy(() -> untaken.body().collect().join()).hasMessageContaining("RST_STREAM");
        // The store can be closed only if no read uses it.
        CompletableFuture.runAsync(port.store()::close)
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void aTooLargeRequestIsRejectedByItsLengthPrefix() throws InterruptedException {
        HttpRequestWriter request = HttpRequest.streaming(headers("KV/Put"));
        HttpResponse answer = web().execute(request);
        request.write(HttpData.wrap(prefix(50 * MIB)));
        AggregatedHttpResponse refusal = answer.aggregate().join();
        assertThat(refusal.headers().get("grpc-status"))
                .isEqualTo(Integer.toString(Status.Code.RESOURCE_EXHAUSTED.value()));
        assertThat(refusal.headers().get("grpc-message"))
                .isEqualTo("grpc: received message larger than max (52428800 vs. 2097152)");
        request.abort();
        assertAllMemoryFree();
    }

    @Test
    void announcedBytesReserveNothing() throws InterruptedException {
        List<HttpRequestWriter> begun = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            HttpRequestWriter request = HttpRequest.streaming(headers("KV/Put"));
            HttpResponse _ = web().execute(request);
            request.write(HttpData.wrap(prefix(2 * MIB - 5)));
            begun.add(request);
        }
        FrameClient.await(() -> port.memory().usedBytes(Use.REQUESTS) >= 100_000);
        fill(1);

        assertThat(port.memory().usedBytes(Use.REQUESTS)).isBetween(100_000L, 400_000L);
        assertThat(port.memory().refusals(Limit.STALLED_CLIENT)).isZero();
        begun.forEach(HttpRequestWriter::abort);
        assertAllMemoryFree();
    }

    /** The client sends all requests at the same speed, unless flow control stops some. */
    @Test
    void concurrentLargeWritesOfOneConnectionWait() throws Exception {
        port.tolerateSlowClients();
        KVGrpc.KVFutureStub stub = port.client().factory(connection).build(KVGrpc.KVFutureStub.class);
        PutRequest put = PutRequest.newBuilder()
                .setKey(bytes("a"))
                .setValue(ByteString.copyFrom(new byte[MIB]))
                .build();
        fill(1);
        for (Future<?> write : Stream.generate(() -> stub.put(put)).limit(50).toList()) {
            assertThat(write.get()).isNotNull();
        }
        assertAllMemoryFree();
    }

    private void fill(int values) {
        ByteString value = ByteString.copyFrom(new byte[MIB]);
        for (int i = 0; i < values; i++) {
            kv.put(PutRequest.newBuilder()
                    .setKey(bytes("big/" + i))
                    .setValue(value)
                    .build());
        }
    }

    private void assertAllMemoryFree() throws InterruptedException {
        awaitFree(port.memory());
    }

    /** Waits until no call holds memory: the server ends a call shortly after its client. */
    static void awaitFree(ClientBudget budget) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (budget.usedBytes(Use.REQUESTS) != 0 || budget.usedBytes(Use.WORK) != 0) {
            assertThat(System.nanoTime() - deadline)
                    .as("waiting for free memory")
                    .isNegative();
            Thread.sleep(5);
        }
    }

    private WebClient web() {
        return WebClient.builder("h2c://" + port.authority())
                .factory(connection)
                .responseTimeout(Duration.ofSeconds(60))
                .maxResponseLength(0)
                .build();
    }

    private static RequestHeaders headers(String method) {
        return RequestHeaders.builder(HttpMethod.POST, "/etcdserverpb." + method)
                .contentType(MediaType.parse("application/grpc+proto"))
                .build();
    }

    private static byte[] message(byte[] content) {
        return ByteBuffer.allocate(5 + content.length)
                .put(prefix(content.length))
                .put(content)
                .array();
    }

    private static byte[] prefix(int length) {
        return ByteBuffer.allocate(5).put((byte) 0).putInt(length).array();
    }

    private static String text(StatusRuntimeException failure) {
        return failure.getStatus().getCode() + " " + failure.getStatus().getDescription();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
