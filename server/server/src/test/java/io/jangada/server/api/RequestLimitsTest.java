package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Http2Frames;
import io.jangada.server.net.Limit;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends requests that are small on the wire, malformed, or too many for a budget of 16 MiB. */
class RequestLimitsTest {
    private final ClientBudget budget = new ClientBudget(16 << 20);
    private final TestPort port = new TestPort(budget);

    @AfterEach
    void close() throws InterruptedException {
        try (port) {
            MemoryLimitsTest.awaitFree(budget);
        }
    }

    private AggregatedHttpResponse post(String path, String type, byte[] body) {
        return WebClient.builder("h2c://" + port.authority())
                .responseTimeout(Duration.ofSeconds(60))
                .build()
                .execute(RequestHeaders.of(HttpMethod.POST, path, "content-type", type), body)
                .aggregate()
                .join();
    }

    /** Returns the status of a call as its code and its text. */
    private String call(String method, byte[] body) {
        AggregatedHttpResponse response = post("/etcdserverpb." + method, "application/grpc", body);
        assertThat(response.headers().get("grpc-accept-encoding")).isEqualTo("gzip");
        HttpHeaders end = response.trailers().isEmpty() ? response.headers() : response.trailers();
        return end.get("grpc-status") + " " + end.get("grpc-message", "");
    }

    private static byte[] message(int compressed, byte[] content) {
        return ByteBuffer.allocate(5 + content.length)
                .put((byte) compressed)
                .putInt(content.length)
                .put(content)
                .array();
    }

    private static byte[] compressed(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(content);
        }
        return message(1, packed.toByteArray());
    }

    private static PutRequest put(int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    @ParameterizedTest
    @CsvSource({
        "KV/Txn, 0a00, 200000, too many operations in txn request, 1", // Empty comparisons.
        "KV/Put, 7800, 200000, request is too large, 1", // An unknown number.
        "KV/Put, 0800, 200000, request is too large, 1", // A known field of the wrong type.
        "KV/Put, 7b, 200000, request is too large, 1", // Nested unknown groups.
        "KV/Txn, 0a00, 90000, too many operations in txn request, 1", // Few enough, but their objects exceed the whole
        // budget.
        "KV/Put, 7c, 100, Invalid protobuf byte sequence, 0",
        "KV/Put, 12ffff7f, 20000, Invalid protobuf byte sequence, 0", // A large message with a truncated value.
        "KV/Txn, 12ffffffff0f, 100, Invalid protobuf byte sequence, 0"
    })
    void fieldsAreCheckedBeforeObjectsAreBuilt(String method, String field, int count, String error, int refusals)
            throws IOException {
        byte[] content = HexFormat.of().parseHex(field.repeat(count));
        assertThat(call(method, message(0, content))).endsWith(error);
        assertThat(call(method, compressed(content))).endsWith(error);
        assertThat(budget.refusals(Limit.REQUEST_FIELDS)).isEqualTo(2L * refusals);
    }

    @Test
    void theUnpackedSizeCounts() throws IOException {
        assertThat(call("KV/Put", compressed(put(1_000_000).toByteArray()))).isEqualTo("0 ");
        assertThat(call("KV/Put", compressed(put(50_000_000).toByteArray()))).startsWith("8 grpc: received message");
        assertThat(budget.refusals(Limit.REQUEST_BYTES)).isOne();
    }

    /** The requests wait until the client can receive. Unpacking each takes much longer than a turn. */
    @Test
    void streamsWithWaitingRequestsTakeTurns() throws IOException {
        char window = 4;
        ByteString key = ByteString.copyFrom(new byte[1_500_000]);
        byte[] emptyRange = compressed(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(key.substring(0, 2)))
                .build()
                .toByteArray());
        Http2Frames frames = new Http2Frames().begin().setting(window, 0);
        frames.headers(1, "Watch/Watch").headers(3, "Watch/Watch");
        for (int i = 0; i < 10; i++) {
            frames.data(1, emptyRange).data(3, emptyRange);
        }
        try (Socket socket = connect()) {
            socket.getOutputStream().write(frames.setting(window, 65_535).toByteArray());
            DataInputStream input = new DataInputStream(socket.getInputStream());
            List<Integer> streams = new ArrayList<>();
            while (streams.size() < 20) {
                int lengthAndType = input.readInt();
                input.skipNBytes(1);
                int stream = input.readInt();
                ByteBuffer content = ByteBuffer.wrap(input.readNBytes(lengthAndType >>> 8));
                while ((lengthAndType & 0xff) == 0 && content.hasRemaining()) {
                    streams.add(stream);
                    content.position(content.position() + 5 + content.getInt(content.position() + 1));
                }
            }
            assertThat(streams.subList(0, 10)).contains(1, 3);
        }
    }

    @Test
    void credentialsAreCheckedBeforeALargeBodyIsParsed() throws IOException {
        TestUsers _ = new TestUsers(port);
        byte[] malformed = new byte[100_000];
        assertThat(call("KV/Put", message(0, malformed))).endsWith("user name is empty");
        assertThat(call("Watch/Watch", compressed(malformed))).endsWith("user name is empty");
        assertThat(post("/v3/kv/put", "application/json", malformed).contentUtf8())
                .contains("user name is empty");
        assertThat(call("Auth/AuthStatus", compressed(new byte[0]))).isEqualTo("0 ");
    }

    /** All requests together would need twice the budget. */
    @Test
    void theRequestsOfAJsonStreamAreHandledOneAtATime() {
        byte[] body = "{}".repeat(30_000).getBytes(StandardCharsets.US_ASCII);
        assertThat(post("/v3/watch", "application/json", body).status().code()).isEqualTo(200);
    }

    /** With an escape, the conversion needs eight times the body, so the budget suffices for about 1.6 MB. */
    @ParameterizedTest
    @CsvSource({"YQ==, 1500000, 200", "\\u0059Q==, 1220000, 200", "\\u0059Q==, 1300000, 400"})
    void aJsonRequestFitsOrIsRejectedWithoutAWait(String key, int valueBytes, int status) {
        String body = "{\"key\":\"" + key + "\",\"value\":\"" + "AAAA".repeat(valueBytes / 3) + "\"}";
        AggregatedHttpResponse response =
                post("/v3/kv/put", "application/json", body.getBytes(StandardCharsets.US_ASCII));
        assertThat(response.status().code()).as(response.contentUtf8()).isEqualTo(status);
        assertThat(budget.refusals(Limit.MEMORY_WAIT)).isZero();
    }

    @Test
    void aTruncatedLastMessageEndsAStream() {
        assertThat(call("Watch/Watch", new byte[] {0, 0, 0, 0, 9, 1})).endsWith("the request has no complete message");
    }

    @Test
    void anErrorRepeatsOnlyTheStartOfTheClientsText() {
        assertThat(call("KV/" + "a".repeat(3_000), new byte[5]))
                .startsWith("12 unknown method")
                .hasSizeLessThan(1_000);
    }

    /** A client can allow a table of any size for the compression of headers. */
    @Test
    void theTextOfAnErrorIsNotKeptForCompression() throws IOException {
        String method = "KV/" + "z".repeat(100);
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write(new Http2Frames()
                            .begin()
                            .headers(1, method)
                            .headers(3, method)
                            .toByteArray());
            DataInputStream input = new DataInputStream(socket.getInputStream());
            int length = 0;
            for (int stream = 0; stream != 3; input.skipNBytes(length)) {
                length = input.readInt() >>> 8;
                input.skipNBytes(1);
                stream = input.readInt();
            }
            assertThat(length).isGreaterThan(80);
        }
    }

    @Test
    void watchesAreChargedWithTheirKeys() throws InterruptedException {
        Received<WatchResponse> responses = new Received<>();
        var requests = port.client().build(WatchGrpc.WatchStub.class).watch(responses);
        WatchRequest.Builder create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[800_000])));
        List<String> reasons = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            requests.onNext(create.build());
            reasons.add(responses.next().getCancelReason());
        }
        assertThat(reasons).containsExactly("", "", "etcdserver: too many requests");
        assertThat(budget.refusals(Limit.LASTING_MEMORY)).isOne();

        WatchRequest.Builder cancel = WatchRequest.newBuilder();
        cancel.getCancelRequestBuilder().setWatchId(0);
        requests.onNext(cancel.build());
        assertThat(responses.next().getCanceled()).isTrue();
        requests.onNext(create.build());
        assertThat(responses.next().getCancelReason()).isEmpty();
        assertThat(budget.usedBytes(Use.LASTING)).isBetween(4_800_000L, 4_900_000L);
    }

    @Test
    void writesOfMoreThanTheBudgetWait() throws Exception {
        port.tolerateSlowClients();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<String>> responses = new ArrayList<>();
        String body = "{\"key\":\"YQ==\",\"value\":\"" + "AAAA".repeat(50_000) + "\"}";
        String request = "POST /v3/kv/put HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        for (int i = 0; i < 50; i++) {
            responses.add(threads.submit(() -> http(request)));
        }
        threads.shutdown();
        for (Future<String> response : responses) {
            assertThat(response.get()).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void aPostWithExpectKeepsItsBodyBeforeAHead() throws IOException {
        String post =
                "POST /v3/kv/range HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 14\r\n\r\n{\"key\":\"YQ==\"}";
        assertThat(http(post + "HEAD /version HTTP/1.1\r\nConnection: close\r\n\r\n"))
                .containsSubsequence("100 Continue", "200 OK", "\"revision\"", "200 OK")
                .doesNotContain("etcdcluster");
    }

    @Test
    void headersAreCounted() throws IOException {
        String start = "GET /version HTTP/1.0\r\n" + "a:b\r\n".repeat(256);
        assertThat(http(start + "\r\n")).startsWith("HTTP/1.1 200");
        assertThat(http(start + "a:b\r\n\r\n")).startsWith("HTTP/1.1 431");
        assertThat(budget.refusals(Limit.HEADER_BYTES)).isOne();
    }

    private Socket connect() throws IOException {
        URI address = URI.create("http://" + port.authority());
        Socket socket = new Socket(address.getHost(), address.getPort());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private String http(String requests) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void thePageOfLimitsListsAllInTheirOrder() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/server/configuration.md")))
                .containsSubsequence(Stream.of(Limit.values())
                        .map(limit -> "| `" + limit.label() + "` |")
                        .toList());
    }
}
