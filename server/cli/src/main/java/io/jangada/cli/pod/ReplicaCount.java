package io.jangada.cli.pod;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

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
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException("cannot read the replicas of " + set + " from Kubernetes at " + server + ": " + e, e);
        }
    }

    private int request() throws IOException, GeneralSecurityException {
        URI uri = URI.create("https://" + server + "/apis/apps/v1/namespaces/" + text("namespace") + "/statefulsets/"
                + set + "/scale");
        HttpsURLConnection call = (HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        try {
            call.setSSLSocketFactory(sockets());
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

    private SSLSocketFactory sockets() throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream in = Files.newInputStream(account.resolve("ca.crt"))) {
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                authorities.setCertificateEntry("authority-" + authorities.size(), authority);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
