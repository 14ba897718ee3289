package io.jangada.verify.kubernetes;

import static io.jangada.verify.kubernetes.KubeadmCertificates.API_SERVER;
import static io.jangada.verify.kubernetes.KubeadmCertificates.AUTHORITY;
import static io.jangada.verify.kubernetes.KubeadmCertificates.STORE_CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** A kube-apiserver on the loopback address, and its administrator. */
final class KubeApiServer implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final int port = FreePorts.takeRange(1);
    private final String url = "https://127.0.0.1:" + port;
    private final String token = UUID.randomUUID().toString();
    private final HttpClient client;
    private final ChildProcess process;

    /** An HTTP status with its body. The status is 0 if the connection has failed. */
    record Answer(int status, String body) {
        JsonObject json() {
            return JsonParser.parseString(body).getAsJsonObject();
        }
    }

    /** Returns kube-apiserver in the folder {@code KUBE_BIN}, or else on the search path. */
    static Optional<Path> program() {
        String folder = System.getenv("KUBE_BIN");
        return folder == null
                ? EtcdProcess.programNamed("kube-apiserver")
                : Optional.of(Path.of(folder, "kube-apiserver"));
    }

    /** Starts a server with these members as its store. Call {@link #awaitReady} next. */
    KubeApiServer(Path folder, KubeadmCertificates certificates, List<KubeadmMember> store)
            throws IOException, GeneralSecurityException {
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(certificates.trust())
                .build();
        Path tokens = Files.writeString(folder.resolve("tokens"), token + ",admin,admin,system:masters\n");
        List<String> command = List.of(
                program().orElseThrow().toString(),
                "--etcd-servers=" + store.stream().map(KubeadmMember::clientUrl).collect(Collectors.joining(",")),
                "--etcd-cafile=" + certificates.certificate(AUTHORITY),
                "--etcd-certfile=" + certificates.certificate(STORE_CLIENT),
                "--etcd-keyfile=" + certificates.key(STORE_CLIENT),
                "--bind-address=127.0.0.1",
                "--secure-port=" + port,
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--tls-cert-file=" + certificates.certificate(API_SERVER),
                "--tls-private-key-file=" + certificates.key(API_SERVER),
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=127.1.0.0/24",
                "--service-account-issuer=" + url,
                "--service-account-key-file=" + certificates.certificate(API_SERVER),
                "--service-account-signing-key-file=" + certificates.key(API_SERVER),
                // Lists of secrets then reach the store, and all others use the cache that a watch fills.
                "--watch-cache-sizes=secrets#0");
        process = ChildProcess.start(command, folder, Map.of(), folder.resolve("apiserver-" + port + ".log"));
    }

    void awaitReady() {
        awaitPath("/readyz");
    }

    /** Waits until a GET of this path succeeds. */
    void awaitPath(String path) {
        Waiting.until(path, LIMIT, () -> !process.isAlive() || get(path).status() == 200, this::lastLines);
        assertThat(process.isAlive())
                .as("kube-apiserver runs:%n%s", lastLines())
                .isTrue();
    }

    String log() {
        return process.log();
    }

    String lastLines() {
        String log = log();
        return log.substring(Math.max(0, log.length() - 5_000));
    }

    Answer get(String path) {
        return send(request(path).GET());
    }

    /** Tries to create an object from JSON with single quotes. */
    Answer post(String path, String json) {
        return send(request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
    }

    JsonObject create(String path, String json) {
        Answer answer = post(path, json);
        assertThat(answer.status()).as("POST %s: %s", path, answer.body()).isEqualTo(201);
        return answer.json();
    }

    void delete(String path) {
        Answer answer = send(request(path).DELETE());
        assertThat(answer.status()).as("DELETE %s: %s", path, answer.body()).isEqualTo(200);
    }

    /** Returns all objects of a collection. Reads them in pages, as kubectl does. */
    List<JsonObject> list(String path) {
        awaitPath(path + "?limit=1");
        List<JsonObject> objects = new ArrayList<>();
        String next = "";
        do {
            Answer answer = get(path + "?limit=40&continue=" + next);
            assertThat(answer.status()).as("GET %s: %s", path, answer.body()).isEqualTo(200);
            JsonObject page = answer.json();
            page.getAsJsonArray("items").forEach(item -> objects.add(item.getAsJsonObject()));
            JsonElement token = page.getAsJsonObject("metadata").get("continue");
            next = token == null ? "" : token.getAsString();
        } while (!next.isEmpty());
        return objects;
    }

    static String metadata(JsonObject object, String field) {
        return object.getAsJsonObject("metadata").get(field).getAsString();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(LIMIT).header("Authorization", "Bearer " + token);
    }

    private Answer send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Answer(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a request", e);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
