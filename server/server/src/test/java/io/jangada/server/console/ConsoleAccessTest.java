package io.jangada.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.KeyValueStore;
import io.jangada.server.IgnoredEvents;
import io.jangada.server.JangadaServer;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Tokens;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.net.ClientBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console answers only its own page, under the server's own names. */
class ConsoleAccessTest {
    private final Path folder;

    ConsoleAccessTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private ServerConfig config(Map<Setting, String> given) {
        Settings settings = new Settings();
        settings.put(Setting.DATA_DIR, folder.resolve("data").toString(), "test");
        settings.put(Setting.LISTEN_CLIENT_URLS, "http://127.0.0.1:0", "test");
        settings.put(Setting.LISTEN_PEER_URLS, "http://127.0.0.1:0", "test");
        settings.put(Setting.REQUEST_TIMEOUT, "60000", "test");
        given.forEach((setting, value) -> settings.put(setting, value, "test"));
        return ConfigReader.read(null, settings, Map.of());
    }

    /** Returns the whole response. The connection goes to the server, whatever host the header names. */
    private static String send(JangadaServer server, String request, String host, String... headers)
            throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
            socket.setSoTimeout(60_000);
            StringBuilder text = new StringBuilder(request + " HTTP/1.1\r\nHost: " + host + "\r\n");
            List.of(headers).forEach(header -> text.append(header).append("\r\n"));
            text.append("Connection: close\r\nContent-Length: 0\r\n\r\n");
            socket.getOutputStream().write(text.toString().getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void otherPagesAndHostNamesAreRejected() throws IOException {
        ServerConfig config = config(Map.of(Setting.CORS, "*", Setting.CONSOLE_HOSTS, "DB.example, other.example"));
        try (JangadaServer server = JangadaServer.start(config, new IgnoredEvents())) {
            for (String host : List.of("127.0.0.1:1", "localhost", "[::1]:1", "db.EXAMPLE:8080")) {
                assertThat(send(server, "GET /console/", host))
                        .startsWith("HTTP/1.1 200")
                        .contains("<title>Jangada console", "default-src 'none'", "frame-ancestors 'none'")
                        .contains("x-frame-options: DENY", "nosniff")
                        .doesNotContain("unsafe-");
            }
            for (String request : List.of("GET /console/", "POST /console/api/state", "POST /console/api/session")) {
                for (String host :
                        List.of("site.example", "127.0.0.1.site.example", "localhost.example", "a@localhost")) {
                    assertThat(send(server, request, host, "Origin: http://" + host))
                            .startsWith("HTTP/1.1 403")
                            .contains("--console-hosts");
                }
                for (String origin : List.of("http://site.example", "null", "http://localhost:2", "http://localhost")) {
                    assertThat(send(server, request, "localhost:1", "Origin: " + origin))
                            .startsWith("HTTP/1.1 403")
                            .doesNotContain("access-control-allow-origin");
                }
            }
            assertThat(send(server, "POST /console/api/state", "localhost:1", "Origin: http://localhost:1"))
                    .startsWith("HTTP/1.1 200")
                    .contains("member_id");
            assertThat(send(server, "POST /console/api/session", "localhost")).doesNotContain("secret");
            assertThat(send(server, "GET /console/api/backup", "localhost")).startsWith("HTTP/1.1 405");
            assertThat(send(server, "POST /console/api/transfer-at-leader?target=x", "localhost"))
                    .startsWith("HTTP/1.1 400");
            assertThat(send(server, "GET /console", "localhost")).contains("302", "location: console/");
            assertThat(send(server, "GET /console/uplot.js", "localhost")).contains("text/javascript", "uPlot");
            for (String path : List.of("../logback.xml", "%2e%2e/logback.xml", "WebConsole.class", "none.js")) {
                assertThat(send(server, "GET /console/" + path, "localhost")).startsWith("HTTP/1.1 404");
            }
        }
    }

    @Test
    void withoutAuthenticationAForwardedRequestIsNotLocal() throws IOException {
        String call = "POST /v3/maintenance/status";
        try (JangadaServer server = JangadaServer.start(config(Map.of()), new IgnoredEvents())) {
            assertThat(send(server, call, "localhost")).startsWith("HTTP/1.1 200");
            for (String header : List.of("Forwarded: for=a", "X-Forwarded-For: a", "X-Real-IP: a", "Via: 1.1 a")) {
                assertThat(send(server, call, "localhost", header)).contains("HTTP/1.1 403", "nothing protects");
                assertThat(send(server, "GET /console/", "localhost", header))
                        .contains("HTTP/1.1 403", "--console-without-auth");
            }
        }
        ServerConfig open = config(Map.of(Setting.INSECURE, "true", Setting.CONSOLE_WITHOUT_AUTH, "true"));
        try (JangadaServer server = JangadaServer.start(open, new IgnoredEvents())) {
            for (String request : List.of(call, "POST /console/api/state")) {
                assertThat(send(server, request, "localhost", "X-Forwarded-For: a"))
                        .startsWith("HTTP/1.1 200");
            }
        }
    }

    @Test
    void aSettingTurnsTheConsoleOff() throws IOException {
        try (JangadaServer server =
                JangadaServer.start(config(Map.of(Setting.CONSOLE, "false")), new IgnoredEvents())) {
            for (String request : List.of("GET /console", "GET /console/", "POST /console/api/state")) {
                assertThat(send(server, request, "localhost")).startsWith("HTTP/1.1 404");
            }
        }
    }

    @Test
    void withoutAuthenticationOtherMachinesNeedASetting() throws IOException {
        // The address is only a value: no connection uses it.
        InetSocketAddress remote = new InetSocketAddress(InetAddress.getByAddress(new byte[] {10, 1, 2, 3}), 1);
        InetSocketAddress local = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            ServerConfig standard = config(Map.of());
            ServerConfig open = config(Map.of(Setting.CONSOLE_WITHOUT_AUTH, "true"));
            AccessControl access = new AccessControl(
                    store, Tokens.of(standard.security().tokens(), ClientBudget.ofThisMachine()), false);
            ConsoleGuard guard = new ConsoleGuard(standard.security().console(), access, null);
            assertThat(guard.admits(local)).isTrue();
            assertThat(guard.admits(remote)).isFalse();
            assertThat(new ConsoleGuard(open.security().console(), access, null).admits(remote))
                    .isTrue();
        }
    }

    @Test
    void aWrongHostNameIsExplained() {
        assertThatThrownBy(() -> config(Map.of(Setting.CONSOLE_HOSTS, "https://db.example")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("without scheme, port and wildcard");
    }
}
