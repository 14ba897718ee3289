package io.jangada.server.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.Limit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what clients get from a server whose memory for them is too small, or in use. */
@Timeout(120)
class FullBudgetTest {
    private static final int KEYS = 120;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[100_000]);
    private static final WatchCreateRequest WATCH = WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setStartRevision(KEYS + 2)
            .setPrevKv(true)
            .setWatchId(7)
            .build();

    private final TestPort port = new TestPort(new ClientBudget(8 << 20));
    private final KVGrpc.KVBlockingStub kv =
            port.client().responseTimeoutMillis(0).build(KVGrpc.KVBlockingStub.class);
    private final Received<WatchResponse> received = new Received<>();
    private final StreamObserver<WatchRequest> requests = port.client()
            .responseTimeoutMillis(0)
            .maxResponseLength(0)
            .maxResponseMessageLength(Integer.MAX_VALUE)
            .build(WatchGrpc.WatchStub.class)
            .watch(received);

    @AfterEach
    void close() {
        port.close();
    }

    private long put(String key) {
        return kv.put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(VALUE)
                        .build())
                .getHeader()
                .getRevision();
    }

    /** Deletes more data in one revision than the budget has, and then puts one key. */
    private void deleteMuch() {
        for (int key = 0; key < KEYS; key++) {
            put("k" + (1_000 + key));
        }
        DeleteRangeRequest all = DeleteRangeRequest.newBuilder()
                .setKey(WATCH.getKey())
                .setRangeEnd(WATCH.getRangeEnd())
                .build();
        assertThat(kv.deleteRange(all).getDeleted()).isEqualTo(KEYS);
        put("k");
    }

    private WatchResponse watch(WatchCreateRequest.Builder options) throws InterruptedException {
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(options).build());
        assertThat(received.next().getCreated()).isTrue();
        return received.next();
    }

    private HttpURLConnection connect(String path) throws IOException {
        return (HttpURLConnection)
                URI.create("http://" + port.authority() + path).toURL().openConnection();
    }

    @Test
    void aRevisionLargerThanTheBudgetIsOneResponse() throws Exception {
        deleteMuch();
        WatchResponse deletions = watch(WATCH.toBuilder());
        assertThat(deletions.getWatchId()).isEqualTo(7);
        assertThat(deletions.getEventsList())
                .hasSize(KEYS)
                .allMatch(event -> event.getType() == Event.EventType.DELETE)
                .allMatch(event -> event.getPrevKv().getValue().equals(VALUE));
        assertThat(received.next().getEventsCount()).isOne();

        HttpURLConnection json = connect("/v3/watch");
        json.setDoOutput(true);
        json.getOutputStream()
                .write(JsonFormat.printer()
                        .print(WatchRequest.newBuilder().setCreateRequest(WATCH))
                        .getBytes(StandardCharsets.UTF_8));
        WatchResponse.Builder parsed = WatchResponse.newBuilder();
        String line = new BufferedReader(new InputStreamReader(json.getInputStream(), StandardCharsets.UTF_8))
                .lines()
                .skip(1)
                .findFirst()
                .orElseThrow();
        JsonFormat.parser()
                .merge(
                        JsonParser.parseString(line)
                                .getAsJsonObject()
                                .get("result")
                                .toString(),
                        parsed);
        assertThat(parsed.build().equals(deletions)).isTrue();
        json.disconnect();
    }

    @Test
    void aFilterCanDropAWholeLargeRevision() throws InterruptedException {
        deleteMuch();
        WatchResponse next = watch(WATCH.toBuilder().addFilters(WatchCreateRequest.FilterType.NODELETE));
        assertThat(next.getEventsList()).singleElement().matches(event -> event.getType() == Event.EventType.PUT);
    }

    @Test
    void theEventsOfTheCompactRevisionLackTheirPreviousValues() throws InterruptedException {
        deleteMuch();
        assertThat(kv.compact(CompactionRequest.newBuilder()
                                .setRevision(KEYS + 2)
                                .build())
                        .hasHeader())
                .isTrue();
        assertThat(watch(WATCH.toBuilder()).getEventsList())
                .hasSizeGreaterThanOrEqualTo(KEYS)
                .noneMatch(Event::hasPrevKv);
    }

    private Charge useAllMemory() {
        Charge others = requireNonNull(port.memory().open(InetAddress.getLoopbackAddress(), Runnable::run))
                .charge(limit -> {});
        others.add(ClientBudget.Use.WORK, port.memory().limitBytes());
        return others;
    }

    @Test
    void metricsAndHealthChecksDoNotWaitForMemory() throws IOException {
        Charge others = useAllMemory();
        for (int round = 0; round < 10; round++) {
            HttpURLConnection metrics = connect("/metrics");
            assertThat(metrics.getInputStream().readAllBytes()).hasSizeGreaterThan(1_000);
            assertThat(connect("/livez").getResponseCode()).isEqualTo(200);
        }
        others.close();
    }

    /** The read reaches the limit {@code memory_wait}, whose time passes faster here. */
    @Test
    void aReadWithoutMemoryIsRejected() {
        put("k");
        port.memory().tickWith(CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS));
        Charge others = useAllMemory();
        assertThatThrownBy(() -> kv.range(
                        RangeRequest.newBuilder().setKey(WATCH.getKey()).build()))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
        assertThat(port.memory().refusals(Limit.MEMORY_WAIT)).isOne();
        others.close();
    }
}
