package io.jangada.transport.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Credentials from files. Each connection gets its own context, so that no session with earlier certificates can be
 * resumed.
 *
 * @param client the credentials for outgoing connections; null if these use {@code files}
 */
public record FileCredentials(
        WatchedCredentials files, @Nullable WatchedCredentials client) implements PeerCredentials {

    /**
     * Reads the files.
     *
     * @param client a certificate and key for outgoing connections, or null. The authorities and revocation lists are
     *     always those in {@code files}
     */
    public static FileCredentials open(TlsFiles files, @Nullable TlsFiles client) throws IOException {
        WatchedCredentials opened = WatchedCredentials.open("connections between nodes", files);
        if (client == null) {
            return new FileCredentials(opened, null);
        }
        try {
            TlsFiles all = new TlsFiles(client.certificates(), client.key(), files.authorities(), files.revocations());
            return new FileCredentials(opened, WatchedCredentials.open("connections to other nodes", all));
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private WatchedCredentials outgoing() {
        return client == null ? files : client;
    }

    @Override
    public SSLContext dialing() {
        return outgoing().current().context();
    }

    @Override
    public SSLContext listening() {
        return files.current().context(new AnyCertificate());
    }

    @Override
    public boolean areVerified() {
        return true;
    }

    @Override
    public void requireTrusted(X509Certificate[] chain) throws CertificateException {
        files.current().trustManager().orElseThrow().checkClientTrusted(chain, "UNKNOWN");
    }

    @Override
    public boolean isRevoked(X509Certificate certificate) {
        return files.current().isRevoked(certificate);
    }

    @Override
    public Optional<Instant> expiry() {
        Instant listening = files.current().earliestExpiry();
        Instant dialing = outgoing().current().earliestExpiry();
        return Optional.of(dialing.isBefore(listening) ? dialing : listening);
    }

    @Override
    public void onChange(Runnable action) {
        files.onChange(action);
        if (client != null) {
            client.onChange(action);
        }
    }

    @Override
    public void close() {
        files.close();
        if (client != null) {
            client.close();
        }
    }
}
