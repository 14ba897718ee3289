package io.jangada.server.config;

import io.jangada.transport.tls.TlsFiles;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How connections to other members use TLS.
 *
 * @param files the certificates; null to use the secret, or else to encrypt without authentication
 * @param plainText whether connections to members without TLS are possible too
 * @param client the certificate and key for outgoing connections; null if these use {@code files}
 * @param secret the file with the secret of the members; null for none
 */
public record PeerTlsSettings(
        @Nullable TlsFiles files,
        boolean plainText,
        @Nullable TlsFiles client,
        @Nullable Path secret) {
    /** Creates settings with one certificate for both directions. */
    public PeerTlsSettings(@Nullable TlsFiles files, boolean plainText) {
        this(files, plainText, null, null);
    }
}
