package io.jangada.transport.tls;

import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;

/**
 * Credentials in one context for all connections. Its trust manager checks the certificates during the handshake.
 *
 * @param areVerified false if the trust manager accepts any certificate
 */
public record ContextCredentials(SSLContext context, boolean areVerified) implements PeerCredentials {
    /** The certificate lives as long as the process, and nothing checks its end. */
    private static final Duration VALIDITY = Duration.ofDays(3_650);

    /** Creates a certificate that signs itself, for connections that are encrypted but not authenticated. */
    public static ContextCredentials unverified() throws IOException {
        KeyedCertificate own = KeyedCertificate.selfSigned(
                CertificateProfile.tls("jangada", List.of(), Set.of(Use.SERVER, Use.CLIENT), VALIDITY));
        try {
            return new ContextCredentials(TlsCredentials.of(own).context(new AnyCertificate()), false);
        } catch (GeneralSecurityException e) {
            throw new IOException("This Java platform does not support TLS: " + e.getMessage(), e);
        }
    }

    @Override
    public SSLContext dialing() {
        return context;
    }

    @Override
    public SSLContext listening() {
        return context;
    }
}
