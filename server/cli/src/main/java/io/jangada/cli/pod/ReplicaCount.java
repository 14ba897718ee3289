package io.jangada.cli.pod;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.jangada.transport.tls.TlsSetup;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.HttpsURLConnection;

/**
 * Reads the desired number of pods from the API server of Kubernetes.
 *
 * @param server host and port of the API server
 * @param account the folder with the files of the service account. They can change, so each call reads them
 */
public record ReplicaCount(String server, Path account, String set) {
    private static final int TIMEOUT_MILLIS = 5_000;

    int read() throws IOException {
        try {
            return request();
        } catch (IOException e) {
            throw new IOException("cannot read the replicas of " + set + " from Kubernetes at " + server + ": " + e, e);
        }
    }

    private int request() throws IOException {
        URI uri = URI.create("https://" + server + "/apis/apps/v1/namespaces/" + text("namespace") + "/statefulsets/"
                + set + "/scale");
        HttpsURLConnection call = (HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        try {
            call.setSSLSocketFactory(
                    TlsSetup.trusting(account.resolve("ca.crt")).clientSockets());
            call.setConnectTimeout(TIMEOUT_MILLIS);
            call.setReadTimeout(TIMEOUT_MILLIS);
            call.setRequestProperty("Accept", "application/json");
            call.setRequestProperty("Authorization", "Bearer " + text("token"));
            if (call.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("status " + call.getResponseCode()
                        + ". The StatefulSet must exist, and the service account must be allowed to get its scale");
            }
            String scale = new String(call.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            JsonElement replicas = JsonParser.parseString(scale)
                    .getAsJsonObject()
                    .getAsJsonObject("spec")
                    .get("replicas");
            // Kubernetes omits a zero.
            return replicas == null ? 0 : replicas.getAsInt();
        } finally {
            call.disconnect();
        }
    }

    private String text(String file) throws IOException {
        return Files.readString(account.resolve(file)).strip();
    }
}
