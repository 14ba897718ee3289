package io.jangada.server.config;

import io.jangada.transport.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/**
 * How connections to other members use TLS.
 *
 * @param files the certificates; null to encrypt without authentication
 * @param plainText whether connections to members without TLS are possible too
 */
public record PeerTlsSettings(@Nullable TlsFiles files, boolean plainText) {}
