package io.jangada.server.api;

import static io.jangada.server.api.TestUsers.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that no event loop encodes a large response. The measure of its work is the memory that it allocates. */
@Isolated
@Timeout(120)
class LargeResponsesTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int KEYS = 24;
    private static final int VALUE_BYTES = 1 << 20;
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("b")).build();
    private static final String JSON_RANGE = "\"key\":\"YQ==\",\"range_end\":\"Yg==\"";

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final TestPort port = new TestPort();
    private final ManagedChannel channel = NettyChannelBuilder.forTarget(port.authority())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);

    @BeforeEach
    void fill() {
        for (int i = 0; i < KEYS; i++) {
            put("a" + i, "v".repeat(VALUE_BYTES));
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        try (port) {
            channel.shutdownNow();
            MemoryLimitsTest.awaitFree(port.memory());
        }
    }

    @Test
    void aSortedRange() throws Exception {
        RangeRequest sorted =
                ALL.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build();
        assertThat(withLittleWork(() -> kv.range(sorted)).getKvsCount()).isEqualTo(KEYS);
    }

    @Test
    void aTransaction() throws Exception {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().setRequestRange(ALL);
        assertThat(withLittleWork(() -> kv.txn(txn.build())).getSerializedSize())
                .isGreaterThan(KEYS * VALUE_BYTES);
    }

    @Test
    void thePreviousValuesOfADeletion() throws Exception {
        assertThat(withLittleWork(() -> kv.deleteRange(deletion(true))).getPrevKvsCount())
                .isEqualTo(KEYS);
    }

    @Test
    void aRevisionForAWatchWithoutFragments() throws Exception {
        Received<WatchResponse> received = new Received<>();
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(ALL.getKey())
                .setRangeEnd(ALL.getRangeEnd())
                .setPrevKv(true);
        WatchGrpc.newStub(channel)
                .watch(received)
                .onNext(WatchRequest.newBuilder().setCreateRequest(watch).build());
        assertThat(received.next().getCreated()).isTrue();
        WatchResponse deleted = withLittleWork(() -> {
            kv.deleteRange(deletion(false));
            return received.next();
        });
        assertThat(deleted.getEventsCount()).isEqualTo(KEYS);
    }

    @Test
    void aRangeAsJson() throws Exception {
        try (BufferedReader lines = withLittleWork(() -> post("kv/range", "{" + JSON_RANGE + "}"))) {
            assertThat(count("\"value\"", lines.readLine())).isEqualTo(KEYS);
        }
    }

    @Test
    void aRevisionForAJsonWatchStaysBeforeTheNextOneAndTheEnd() throws Exception {
        try (BufferedReader lines = post("watch", "{\"create_request\":{" + JSON_RANGE + ",\"prev_kv\":true}}")) {
            assertThat(lines.readLine()).contains("\"created\":true");
            String deleted = withLittleWork(() -> {
                kv.deleteRange(deletion(false));
                put("a", "next");
                return lines.readLine();
            });
            assertThat(count("DELETE", deleted)).isEqualTo(KEYS);
            assertThat(lines.readLine()).contains("bmV4dA==");
            port.stop();
            assertThat(lines.readLine()).contains("server stopped");
        }
    }

    private void put(String key, String value) {
        kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build());
    }

    private static DeleteRangeRequest deletion(boolean previous) {
        return DeleteRangeRequest.newBuilder()
                .setKey(ALL.getKey())
                .setRangeEnd(ALL.getRangeEnd())
                .setPrevKv(previous)
                .build();
    }

    private BufferedReader post(String path, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + port.authority() + "/v3/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(BodyPublishers.ofString(json))
                .build();
        InputStream body = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofInputStream())
                .body();
        return new BufferedReader(new InputStreamReader(body, UTF_8));
    }

    private static long count(String word, String text) {
        return Pattern.compile(word).matcher(text).results().count();
    }

    private <T> T withLittleWork(Callable<T> call) throws Exception {
        long before = allocatedByEventLoops();
        assertThat(before).isPositive();
        T response = call.call();
        assertThat(allocatedByEventLoops() - before).isLessThan((long) KEYS * VALUE_BYTES / 2);
        return response;
    }

    private long allocatedByEventLoops() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("jangada-client") && !earlierThreads.contains(thread))
                .mapToLong(thread -> THREADS.getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }
}
