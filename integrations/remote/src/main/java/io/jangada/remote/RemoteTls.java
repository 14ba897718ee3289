package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.transport.tls.TlsFiles;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 for a {@link RemoteServer} or a {@link RemoteClient}. Immutable.
 *
 * <p>The certificate of a server must be valid for the host by which clients reach it. Do not sign the certificates of
 * clients with the authority of the members: a client could then connect as a node.
 */
public final class RemoteTls {
    final @Nullable TlsFiles files;
    final @Nullable Path authorities;
    final @Nullable SSLContext context;
    final boolean verifiesClients;
    final boolean admitsAnyone;

    private RemoteTls(
            @Nullable TlsFiles files,
            @Nullable Path authorities,
            @Nullable SSLContext context,
            boolean verifiesClients,
            boolean admitsAnyone) {
        this.files = files;
        this.authorities = authorities;
        this.context = context;
        this.verifiesClients = verifiesClients;
        this.admitsAnyone = admitsAnyone;
    }

    /**
     * Uses PEM files, for a server that accepts only clients with a certificate, or for such a client. The files are
     * read again when they change.
     *
     * @param certificates the own certificate, followed by the intermediate certificates of its chain
     * @param key the private key of this certificate, without a password
     * @param authorities the authorities that sign the certificates of the other side
     */
    public static RemoteTls mutual(Path certificates, Path key, Path authorities) {
        return ofFiles(certificates, key, requireNonNull(authorities, "authorities"), null);
    }

    /**
     * Uses PEM files, for a server that checks no client, and so also needs {@link #insecure}. The files are read again
     * when they change.
     */
    public static RemoteTls serving(Path certificates, Path key) {
        return ofFiles(certificates, key, null, null);
    }

    /** Uses a PEM file with the authorities of the servers, for a client without a certificate. It is read once. */
    public static RemoteTls trusting(Path authorities) {
        return new RemoteTls(null, requireNonNull(authorities, "authorities"), null, false, false);
    }

    /**
     * Uses the keys and the trust manager of a context.
     *
     * @param mutual whether a server accepts only clients with a certificate. Otherwise it needs {@link #insecure}. A
     *     client always verifies the server
     */
    public static RemoteTls ofContext(SSLContext context, boolean mutual) {
        return new RemoteTls(null, null, requireNonNull(context, "context"), mutual, false);
    }

    /**
     * Permits a server that checks no client. Connections are encrypted, but anyone who reaches the port can read and
     * change all data.
     *
     * @throws IllegalStateException if these settings are mutual, or only for a client
     */
    public RemoteTls insecure() {
        if (verifiesClients || authorities != null) {
            throw new IllegalStateException(
                    "Cannot combine insecure() with mutual TLS or RemoteTls.trusting: it has no effect. Remove it");
        }
        return new RemoteTls(files, null, context, false, true);
    }

    /**
     * Rejects the certificates in revocation lists, in PEM or DER, and closes their connections when the file changes.
     *
     * @throws IllegalStateException if these settings do not come from {@link #mutual}
     */
    public RemoteTls withRevocations(Path file) {
        if (files == null || authorities == null) {
            throw new IllegalStateException("Revocation lists need RemoteTls.mutual");
        }
        return ofFiles(files.certificates(), files.key(), authorities, requireNonNull(file, "file"));
    }

    private static RemoteTls ofFiles(Path certificates, Path key, @Nullable Path authorities, @Nullable Path revoked) {
        TlsFiles files = new TlsFiles(
                requireNonNull(certificates, "certificates"), requireNonNull(key, "key"), authorities, revoked);
        return new RemoteTls(files, authorities, null, authorities != null, false);
    }
}
