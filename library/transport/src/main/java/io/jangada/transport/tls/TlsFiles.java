package io.jangada.transport.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for one kind of TLS connections.
 *
 * @param certificates the own certificate, followed by the intermediate certificates of its chain
 * @param key the private key of the first certificate, without a password: PKCS#8, PKCS#1 (RSA) or SEC1 (EC)
 * @param authorities the certificates of the authorities (CAs) that sign the certificates of the other side; null if
 *     none is accepted
 * @param revocations revocation lists of these authorities, in PEM or DER; null for none
 */
public record TlsFiles(
        Path certificates,
        Path key,
        @Nullable Path authorities,
        @Nullable Path revocations) {}
