package io.jangada.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.console.DevControl;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ControlPortTest {
    private static final String CONSOLE = "http://127.0.0.1:5010";

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void onlyTheConsoleWithTheSecretControlsNodes() throws Exception {
        List<String> commands = new CopyOnWriteArrayList<>();
        try (ControlPort port = new ControlPort(
                DevLayout.fromBasePort(Path.of("d"), 5000),
                Map::of,
                (node, command) -> commands.add(command + " " + node.name()))) {
            DevControl control = port.control();
            assertThat(DevControl.of(Map.of(DevControl.VARIABLE, control.text())))
                    .isEqualTo(control);
            String url = control.url() + "/nodes/n2/pause";
            assertThat(post(url, CONSOLE, "wrong")).isEqualTo(403);
            assertThat(post(url, "http://site.example", control.secret())).isEqualTo(403);
            assertThat(post(url.replace("n2", "n4"), CONSOLE, control.secret())).isEqualTo(404);
            assertThat(commands).isEmpty();
            assertThat(post(url, CONSOLE, control.secret())).isEqualTo(200);
            assertThat(commands).containsExactly("PAUSE n2");
        }
    }

    private int post(String url, String origin, String secret) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("origin", origin)
                .header("authorization", secret)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
}
