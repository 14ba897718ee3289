package io.jangada.transport.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The certificate of this node, and the rules for the certificates of other nodes. Thread-safe. */
public interface PeerCredentials extends AutoCloseable {

    /** Returns a context for one outgoing connection. Its handshake fails if the certificate is not trusted. */
    SSLContext dialing();

    /**
     * Returns a context for one incoming connection. Its handshake may accept any certificate, so that this node can
     * explain a refusal to the dialer. Call {@link #requireTrusted} after the handshake.
     */
    SSLContext listening();

    /** Returns whether the other side needs a trusted certificate. */
    boolean areVerified();

    /** Checks the certificates of a dialer, unless {@link #listening} has done so. */
    default void requireTrusted(X509Certificate[] chain) throws CertificateException {}

    /** Returns whether a certificate was revoked, perhaps after its connection was opened. */
    default boolean isRevoked(X509Certificate certificate) {
        return false;
    }

    /** Returns when the certificate of this node stops working, if this is known. */
    default Optional<Instant> expiry() {
        return Optional.empty();
    }

    /** Adds an action that runs after each change of the credentials. */
    default void onChange(Runnable action) {}

    @Override
    default void close() {}
}
