package io.jangada.cli.pod;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.transport.tls.TlsSetup;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a StatefulSet in the API server of Kubernetes: its number of pods, and the record of its restore.
 *
 * @param server host and port of the API server
 * @param account the folder with the files of the service account. They can change, so each call reads them
 */
public record KubernetesApi(String server, Path account, String set) {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final String RESTORED = "restored";

    int replicas() throws IOException {
        JsonElement replicas = request("apis/apps/v1", "statefulsets/" + set + "/scale", null)
                .getAsJsonObject("spec")
                .get("replicas");
        // Kubernetes omits a zero.
        return replicas == null ? 0 : replicas.getAsInt();
    }

    /** Returns the name of the ConfigMap that records the restore. The chart has it while it has restore values. */
    String recordName() {
        return set + "-restore";
    }

    boolean wasRestored(String backup) throws IOException {
        JsonObject data = restoreRecord(null).getAsJsonObject("data");
        return data != null
                && data.has(RESTORED)
                && data.get(RESTORED).getAsString().equals(backup);
    }

    void recordRestore(String backup) throws IOException {
        JsonObject data = new JsonObject();
        data.addProperty(RESTORED, backup);
        JsonObject map = restoreRecord(null);
        map.add("data", data);
        restoreRecord(map);
    }

    private JsonObject restoreRecord(@Nullable JsonObject replacement) throws IOException {
        return request("api/v1", "configmaps/" + recordName(), replacement);
    }

    /** Returns an object, after replacing it if there is a replacement. */
    private JsonObject request(String api, String object, @Nullable JsonObject replacement) throws IOException {
        try {
            URI uri = URI.create("https://" + server + "/" + api + "/namespaces/" + text("namespace") + "/" + object);
            return exchange((HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY), replacement);
        } catch (IOException e) {
            throw new IOException("cannot access " + object + " in Kubernetes at " + server + ": " + e, e);
        }
    }

    private JsonObject exchange(HttpsURLConnection call, @Nullable JsonObject replacement) throws IOException {
        try {
            call.setSSLSocketFactory(
                    TlsSetup.trusting(account.resolve("ca.crt")).clientSockets());
            call.setConnectTimeout(TIMEOUT_MILLIS);
            call.setReadTimeout(TIMEOUT_MILLIS);
            call.setRequestProperty("Accept", "application/json");
            call.setRequestProperty("Authorization", "Bearer " + text("token"));
            if (replacement != null) {
                call.setRequestMethod("PUT");
                call.setRequestProperty("Content-Type", "application/json");
                call.setDoOutput(true);
                try (OutputStream body = call.getOutputStream()) {
                    body.write(replacement.toString().getBytes(StandardCharsets.UTF_8));
                }
            }
            if (call.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("status " + call.getResponseCode()
                        + ". The object must exist, and the service account needs the role of the chart");
            }
            return JsonParser.parseString(new String(call.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .getAsJsonObject();
        } finally {
            call.disconnect();
        }
    }

    private String text(String file) throws IOException {
        return Files.readString(account.resolve(file)).strip();
    }
}
