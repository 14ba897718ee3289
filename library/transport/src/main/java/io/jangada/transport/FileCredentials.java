package io.jangada.transport;

import io.jangada.transport.tls.WatchedCredentials;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Credentials from files. Each connection gets its own context, so that no session with earlier certificates can be
 * resumed.
 */
record FileCredentials(WatchedCredentials files) implements PeerCredentials {

    @Override
    public SSLContext dialing() {
        return files.current().context();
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
        return Optional.of(files.current().earliestExpiry());
    }

    @Override
    public void onChange(Runnable action) {
        files.onChange(action);
    }

    @Override
    public void close() {
        files.close();
    }
}
