package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the JSON gateway, because this module has no gRPC client. */
final class EmbeddedJangadaTest {
    private final HttpClient http = HttpClient.newHttpClient();

    private void put(URI server, String key, String value) throws IOException, InterruptedException {
        call(server, "put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
    }

    private String get(URI server, String key) throws IOException, InterruptedException {
        return call(server, "range", "{\"key\":\"" + base64(key) + "\"}");
    }

    private String call(URI server, String method, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(server.resolve("/v3/kv/" + method))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aStartedServerStoresKeys() throws Exception {
        try (EmbeddedJangada server = EmbeddedJangada.start()) {
            put(server.endpoint(), "color", "green");

            assertThat(get(server.endpoint(), "color")).contains(base64("green"));
        }
    }

    @Test
    void serversSideBySideHaveTheirOwnData() throws Exception {
        try (EmbeddedJangada first = EmbeddedJangada.start();
                EmbeddedJangada second = EmbeddedJangada.start()) {
            put(first.endpoint(), "color", "green");

            assertThat(get(second.endpoint(), "color")).doesNotContain("kvs");
        }
    }

    @Test
    void aFolderKeepsTheData(@TempDir Path folder) throws Exception {
        try (EmbeddedJangada server =
                EmbeddedJangada.builder().dataFolder(folder).start()) {
            put(server.endpoint(), "color", "green");
        }
        try (EmbeddedJangada server =
                EmbeddedJangada.builder().dataFolder(folder).start()) {
            assertThat(get(server.endpoint(), "color")).contains(base64("green"));
        }
    }

    @Test
    void anInterruptLeavesTheFolderAndThePortUsable(@TempDir Path folder) throws Exception {
        EmbeddedJangada.Builder builder =
                EmbeddedJangada.builder().dataFolder(folder).port(FreePorts.next());
        for (String color : List.of("green", "blue")) {
            Thread.currentThread().interrupt();
            try {
                builder.start().close();
            } catch (IllegalStateException e) {
                assertThat(e).hasMessageContaining("Interrupted while waiting");
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
            EmbeddedJangada server = builder.start();
            put(server.endpoint(), color, color);
            assertThat(get(server.endpoint(), "green")).contains("kvs");
            Thread.currentThread().interrupt();
            server.close();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void membersHaveTheSameData() throws Exception {
        try (EmbeddedJangada server = EmbeddedJangada.builder().members(3).start()) {
            assertThat(server.endpoints()).hasSize(3).doesNotHaveDuplicates();
            put(server.endpoints().get(0), "color", "green");

            for (URI member : server.endpoints()) {
                assertThat(get(member, "color")).contains(base64("green"));
            }
        }
    }

    @Test
    void aClosedServerFreesItsPort() throws Exception {
        EmbeddedJangada server =
                EmbeddedJangada.builder().port(FreePorts.next()).start();
        URI endpoint = server.endpoint();
        server.close();
        server.close();

        assertThatThrownBy(() -> get(endpoint, "color")).isInstanceOf(ConnectException.class);
        try (EmbeddedJangada next =
                EmbeddedJangada.builder().port(endpoint.getPort()).start()) {
            assertThat(next.endpoint()).isEqualTo(endpoint);
        }
    }

    @Test
    void aClosedServerLeavesNoThread() throws InterruptedException {
        // The libraries keep a few threads for all servers in this JVM. The first server starts them.
        EmbeddedJangada.start().close();
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        EmbeddedJangada.start().close();

        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread)) {
                thread.join(Duration.ofMinutes(1).toMillis());
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    void aPortInUseIsReported() {
        try (EmbeddedJangada server = EmbeddedJangada.start()) {
            int port = server.endpoint().getPort();

            assertThatThrownBy(() -> EmbeddedJangada.builder().port(port).start())
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("127.0.0.1:" + port)
                    .hasMessageContaining("the port is in use")
                    .hasMessageContaining("port(…)");
        }
    }

    @Test
    void aFolderInUseIsReported(@TempDir Path folder) {
        EmbeddedJangada.Builder builder = EmbeddedJangada.builder().dataFolder(folder);
        try (EmbeddedJangada server = builder.start()) {
            assertThat(server.endpoint()).hasHost("127.0.0.1");
            assertThatThrownBy(builder::start)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(folder.toString())
                    .hasMessageContaining("in use by another server");
        }
    }

    @Test
    void invalidOptionsAreRejected() {
        EmbeddedJangada.Builder builder = EmbeddedJangada.builder();

        assertThatThrownBy(() -> builder.port(65_536)).hasMessageContaining("65536");
        assertThatThrownBy(() -> builder.members(0)).hasMessageContaining("from 1 to 9");
    }
}
