package io.jangada.server.api;

import static io.jangada.server.api.TestUsers.bytes;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules of HTTP on which simple clients, proxies and load balancers rely, and the headers of calls. */
class HttpRulesTest {
    private static final String CLOSE = "Connection: close\r\n";
    private static final String KEY = "{\"key\":\"YQ==\"}";
    private static final String WATCH = "{\"create_request\":" + KEY + "}";
    private static final String LOCK = "{\"name\":\"bA==\"}";

    private final TestPort port = new TestPort();

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void aClientThatClosesItsSendingSideGetsAllResponses() throws IOException {
        assertThat(sendAndEnd("GET /health HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
        String responses = sendAndEnd(post("kv/put", "", KEY).repeat(40));
        assertThat(responses.split("HTTP/1.1 200", -1)).hasSize(41);
        assertThat(responses).contains("\"revision\":\"41\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "PRI", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "GET / HT", "GET / HTTP/1.1\r\n\r\n"})
    void aConnectionEndsAfterItsInput(String start) throws IOException {
        assertThat(sendAndEnd(start)).doesNotContain("HTTP/1.1 200");
    }

    @Test
    void anIncompleteRequestHasNoEffect() throws IOException {
        assertThat(sendAndEnd("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 99\r\n\r\n" + KEY))
                .isEmpty();
        assertThat(port.store().revision()).isOne();
    }

    @Test
    void aWatchOrAWaitForALockEndsWithTheInput() throws IOException {
        assertThat(send(post("lock/lock", CLOSE, LOCK))).startsWith("HTTP/1.1 200");
        assertThat(sendAndEnd(post("lock/lock", "", LOCK))).isEmpty();
        assertThat(sendAndEnd(post("kv/put", "", KEY) + post("watch", "", WATCH)))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void aClientWithHttp10IsToldThatItsConnectionStaysOpen() throws IOException {
        String get = "GET /version HTTP/1.0\r\n";
        assertThat(send(get + "Connection: keep-alive\r\n\r\n" + get + "\r\n"))
                .containsSubsequence("200 OK", "connection: keep-alive", "200 OK", "connection: close");
    }

    @Test
    void aTargetMayHaveASchemeAndAHost() throws IOException {
        assertThat(send("GET HTTP://localhost:1/readyz?verbose HTTP/1.0\r\n\r\n"))
                .contains("[+]linearizable_read");
        assertThat(send("GET http://version HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 404");
    }

    @Test
    void aSlowClientGetsTheWholeLastResponse() throws Exception {
        KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);
        for (int i = 0; i < 8; i++) {
            kv.put(PutRequest.newBuilder()
                    .setKey(bytes("a" + i))
                    .setValue(ByteString.copyFrom(new byte[1 << 20]))
                    .build());
        }
        try (Socket socket = connect(post("kv/range", CLOSE, "{\"key\":\"YQ==\",\"range_end\":\"Yg==\"}"))) {
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            // This is longer than the time for which the server waits for a client to close the connection.
            Thread.sleep(600);
            String response = rest(socket);
            assertThat(response.substring(response.length() - 30)).contains("\"count\":\"8\"");
        }
    }

    @Test
    void optionsSucceedsAtEachPathAndShowsTheHealth() throws IOException {
        for (String path : new String[] {"/health", "/", "*", "/v3/kv/put"}) {
            assertThat(send("OPTIONS " + path + " HTTP/1.0\r\n\r\n")).as(path).startsWith("HTTP/1.1 200");
        }
        port.node().lead(NodeId.NONE, 4);
        assertThat(send("OPTIONS /health HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 503");
    }

    @Test
    void headersOfJsonCallsCanBeMetadata() throws IOException {
        TestUsers _ = new TestUsers(port);
        String token = CLOSE + "Grpc-Metadata-Token: " + port.tokenOf("root") + "\r\n";
        assertThat(send(post("kv/range", token, KEY))).startsWith("HTTP/1.1 200");
        port.node().lead(NodeId.NONE, 4);
        assertThat(send(post("watch", token + "Grpc-Metadata-hasleader: true\r\n", WATCH)))
                .contains("etcdserver: no leader");
    }

    @Test
    void jsonCallsEndAtTheirTimeout() throws IOException {
        String timeout = CLOSE + "Grpc-Timeout: 100m\r\n";
        assertThat(send(post("watch", timeout, WATCH))).contains("context deadline exceeded");
        assertThat(send(post("election/observe", timeout, LOCK))).contains("context deadline exceeded");
    }

    /** The client does not cancel the call itself, as after the loss of its network. */
    @Test
    void aWatchEndsAtItsDeadline() {
        byte[] create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("a")))
                .build()
                .toByteArray();
        RequestHeaders headers = RequestHeaders.of(
                HttpMethod.POST,
                "/etcdserverpb.Watch/Watch",
                "content-type",
                "application/grpc",
                "grpc-timeout",
                "99m");
        AggregatedHttpResponse response = WebClient.builder("h2c://" + port.authority())
                .responseTimeout(Duration.ofSeconds(60))
                .build()
                .execute(
                        headers,
                        ByteBuffer.allocate(5 + create.length)
                                .put((byte) 0)
                                .putInt(create.length)
                                .put(create)
                                .array())
                .aggregate()
                .join();
        HttpHeaders end = response.trailers().isEmpty() ? response.headers() : response.trailers();
        assertThat(end.get("grpc-status")).isEqualTo("4");
    }

    private static String post(String path, String headers, String body) {
        return "POST /v3/" + path + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Returns all that the server sends until it closes the connection. */
    private String send(String requests) throws IOException {
        try (Socket socket = connect(requests)) {
            return rest(socket);
        }
    }

    /** Like {@link #send}, but closes the sending side after the requests. */
    private String sendAndEnd(String requests) throws IOException {
        try (Socket socket = connect(requests)) {
            socket.shutdownOutput();
            return rest(socket);
        }
    }

    private Socket connect(String requests) throws IOException {
        URI address = URI.create("http://" + port.authority());
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        // The server closes a silent connection after a minute, which must not end a read.
        socket.setSoTimeout(50_000);
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
        socket.getOutputStream().write(requests.getBytes(US_ASCII));
        return socket;
    }

    private static String rest(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
}
