package io.jangada.verify.monitoring;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.ports.FreePorts;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A process of Prometheus that scrapes servers and evaluates our alert rules, with seconds in place of minutes. */
final class Prometheus implements AutoCloseable {
    static final Path RULES = SourceTree.root().resolve("deploy/helm/jangada/files/alerts.yml");
    static final String WINDOW = "10s";

    private final String address = "127.0.0.1:" + FreePorts.take(1).get(0);
    private final ChildProcess process;

    Prometheus(List<String> endpoints, Path folder) throws IOException {
        Files.writeString(
                folder.resolve("alerts.yml"),
                SourceTree.read(RULES).replaceAll("for: \\d+m", "for: 1s").replaceAll("\\[\\d+m]", "[" + WINDOW + "]"));
        Files.writeString(folder.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: [alerts.yml]
                scrape_configs:
                  - job_name: jangada
                    static_configs:
                      - targets: ['%s']
                """.formatted(String.join("', '", endpoints)));
        process = ChildProcess.start(
                List.of(
                        "prometheus",
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=series",
                        "--web.listen-address=" + address),
                folder,
                Map.of(),
                folder.resolve("prometheus.log"));
    }

    /** Returns the labels of each series in the result of a query; none while Prometheus starts. */
    List<JsonObject> query(String expression) {
        URI uri = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        try (InputStream body = uri.toURL().openStream()) {
            JsonElement answer = JsonParser.parseString(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            return answer.getAsJsonObject().getAsJsonObject("data").getAsJsonArray("result").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(series ->
                            !series.getAsJsonArray("value").get(1).getAsString().equals("NaN"))
                    .map(series -> series.getAsJsonObject("metric"))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the alerts that fire, each with its instance if it has one. */
    List<String> alerts() {
        return query("ALERTS{alertstate='firing'}").stream()
                .map(labels -> labels.get("alertname").getAsString()
                        + (labels.has("instance") ? " " + labels.get("instance").getAsString() : ""))
                .toList();
    }

    String log() {
        return process.log();
    }

    @Override
    public void close() {
        process.close();
    }
}
