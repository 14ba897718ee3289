package io.jangada.server.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.ClientPort;
import io.jangada.server.api.call.Backend;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.SecuritySettings;
import io.jangada.server.config.Settings;
import io.jangada.server.config.TlsSettings;
import io.jangada.server.console.WebConsole;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The large responses of the console wait for the budget of the clients. */
class ReportMemoryTest {
    private final ClientBudget budget = new ClientBudget(64 << 20);

    @ParameterizedTest
    @CsvSource({"GET,/console/uplot.js", "POST,/console/api/load", "POST,/console/api/slow"})
    void aLargeResponseWaitsForMemoryButAHealthCheckDoesNot(String method, String path) throws Exception {
        try (TestPort parts = new TestPort(budget);
                ClientPort port = withConsole(parts.backend())) {
            Charge others = requireNonNull(budget.open(InetAddress.getLoopbackAddress(), Runnable::run))
                    .charge(limit -> {});
            others.add(ClientBudget.Use.WORK, budget.limitBytes());
            assertThat(status(port, "GET", "/livez").get()).isEqualTo(200);
            CompletableFuture<Integer> status = status(port, method, path);
            while (!budget.hasWaiting() && !status.isDone()) {
                Thread.sleep(5);
            }
            assertThat(status).isNotDone();
            others.close();
            assertThat(status.get()).isEqualTo(200);
        }
    }

    private static ClientPort withConsole(Backend backend) {
        SecuritySettings security =
                ConfigReader.read(null, new Settings(), Map.of()).security();
        return ClientPort.open(
                backend,
                new ClientListeners(
                        List.of(new HttpUrl("127.0.0.1", 0)), List.of(), List.of(), ClientListeners.MAX_STREAMS, true),
                TlsSettings.NONE,
                null,
                activity -> new WebConsole(backend, activity, security, null));
    }

    private static CompletableFuture<Integer> status(ClientPort port, String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.number() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(1))
                .build();
        return HttpClient.newHttpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);
    }
}
