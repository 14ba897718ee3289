package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.api.TestPort;
import io.jangada.server.config.WebOrigins;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests requests as browsers send them for web pages. */
class CrossOriginAccessTest {
    private static final String PAGE = "https://console.example.org";
    private static final String OTHER_PAGE = "https://other.example.org";
    private static final String ALLOWED = "access-control-allow-origin";

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void byDefaultNoPageHasAccess() throws Exception {
        try (TestPort port = new TestPort()) {
            for (String origin : List.of(PAGE, "http://" + port.authority(), "null")) {
                HttpResponse<String> put = put(port, origin);
                assertThat(put.statusCode()).isEqualTo(403);
                assertThat(put.body()).contains("--cors");
                assertThat(put.headers().firstValue(ALLOWED)).isEmpty();
                assertThat(preflight(port, origin).headers().firstValue(ALLOWED))
                        .isEmpty();
                assertThat(version(port, origin).headers().firstValue(ALLOWED)).isEmpty();
            }
            assertThat(keys(port)).doesNotContain("count");
        }
    }

    @Test
    void aPageOfAnAllowedOriginHasAccess() throws Exception {
        try (TestPort port = new TestPort(WebOrigins.parse("http://a:1, " + PAGE))) {
            HttpResponse<String> preflight = preflight(port, PAGE);
            assertThat(preflight.statusCode()).isEqualTo(200);
            assertThat(preflight.headers().firstValue(ALLOWED)).hasValue(PAGE);
            assertThat(preflight.headers().firstValue("access-control-allow-methods"))
                    .hasValueSatisfying(methods -> assertThat(methods).contains("POST"));
            assertThat(preflight.headers().firstValue("access-control-allow-headers"))
                    .hasValueSatisfying(headers -> assertThat(headers).contains("content-type"));
            HttpResponse<String> put = put(port, PAGE);
            assertThat(put.statusCode()).isEqualTo(200);
            assertThat(put.headers().firstValue(ALLOWED)).hasValue(PAGE);
            assertThat(version(port, PAGE).headers().firstValue(ALLOWED)).hasValue(PAGE);
            assertThat(keys(port)).contains("\"count\":\"1\"");
        }
    }

    @Test
    void pagesOfOtherOriginsHaveNoAccess() throws Exception {
        try (TestPort port = new TestPort(WebOrigins.parse(PAGE))) {
            assertThat(put(port, OTHER_PAGE).statusCode()).isEqualTo(403);
            assertThat(put(port, OTHER_PAGE).headers().firstValue(ALLOWED)).isEmpty();
            assertThat(preflight(port, OTHER_PAGE).headers().firstValue(ALLOWED))
                    .isEmpty();
            assertThat(keys(port)).doesNotContain("count");
        }
    }

    @Test
    void anAsteriskAllowsAllPages() throws Exception {
        try (TestPort port = new TestPort(WebOrigins.parse("*"))) {
            HttpResponse<String> put = put(port, OTHER_PAGE);
            assertThat(put.statusCode()).isEqualTo(200);
            assertThat(put.headers().firstValue(ALLOWED))
                    .hasValueSatisfying(origin -> assertThat(origin).isIn("*", OTHER_PAGE));
        }
    }

    private HttpResponse<String> put(TestPort port, String origin) throws IOException, InterruptedException {
        return send(request(port, "/v3/kv/put")
                .header("Origin", origin)
                .header("Content-Type", "text/plain")
                .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}")));
    }

    /** Asks for permission, as browsers do before requests with JSON. */
    private HttpResponse<String> preflight(TestPort port, String origin) throws IOException, InterruptedException {
        return send(request(port, "/v3/kv/put")
                .header("Origin", origin)
                .header("Access-Control-Request-Method", "POST")
                .header("Access-Control-Request-Headers", "content-type")
                .method("OPTIONS", BodyPublishers.noBody()));
    }

    private HttpResponse<String> version(TestPort port, String origin) throws IOException, InterruptedException {
        return send(request(port, "/version").header("Origin", origin).GET());
    }

    /** Returns the response to a request for the key that {@link #put} writes, without an origin. */
    private String keys(TestPort port) throws IOException, InterruptedException {
        return send(request(port, "/v3/kv/range").POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}")))
                .body();
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(TestPort port, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + port.authority() + path));
    }
}
