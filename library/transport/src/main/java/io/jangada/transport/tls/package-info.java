/**
 * Certificates, keys and revocation lists in PEM files, for TLS connections of peers and clients: reads the files,
 * reads them again when they change, and creates {@code SSLContext}s. Start with
 * {@link io.jangada.transport.tls.WatchedCredentials}.
 */
@NullMarked
package io.jangada.transport.tls;

import org.jspecify.annotations.NullMarked;
