package io.jangada.server.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How connections of clients use TLS.
 *
 * @param certificates the file with the certificate of the server and its chain; null for none
 * @param key the file with its private key; null for none
 * @param authorities the file with the authorities whose client certificates are accepted; null if clients need none
 * @param revocations the file with revoked client certificates; null for none
 * @param identifiesUsers whether the common name of a client certificate is the name of a user
 * @param automatic whether the server creates a certificate that signs itself, if there is no file
 * @param cipherSuites the allowed cipher suites; empty for those of Java
 * @param versions the allowed versions of TLS, in the names of Java
 * @param allowedNames the names of which the certificate of a client must have one
 */
public record TlsSettings(
        @Nullable Path certificates,
        @Nullable Path key,
        @Nullable Path authorities,
        @Nullable Path revocations,
        boolean identifiesUsers,
        boolean automatic,
        List<String> cipherSuites,
        List<String> versions,
        AllowedNames allowedNames) {
    /** No TLS. */
    public static final TlsSettings NONE =
            new TlsSettings(null, null, null, null, false, false, List.of(), List.of(), AllowedNames.ANY);

    /** Returns whether this cipher suite belongs to TLS 1.3. */
    public static boolean isOfTls13(String cipherSuite) {
        return cipherSuite.matches("TLS_(AES|CHACHA20)_.*");
    }
}
