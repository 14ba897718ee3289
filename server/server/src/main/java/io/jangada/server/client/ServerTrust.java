package io.jangada.server.client;

import io.grpc.netty.GrpcSslContexts;
import io.jangada.server.config.PeerTlsSettings;
import io.jangada.server.config.SecuritySettings;
import io.jangada.server.config.TlsSettings;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** How a client checks servers that use TLS, and authenticates itself to them. */
public final class ServerTrust {
    private final SslContext context;

    private ServerTrust(SslContext context) {
        this.context = context;
    }

    /**
     * Reads the certificates.
     *
     * @param authorities the file with the authorities that sign the certificates of servers; null for those of Java
     * @param own the certificate of the client; null for none
     * @throws IOException if a file cannot be used. The message contains its path, the reason and what to do
     */
    public static ServerTrust of(@Nullable Path authorities, @Nullable TlsFiles own) throws IOException {
        SslContextBuilder builder = builder(own);
        if (authorities != null) {
            builder.trustManager(TlsCredentials.trustOf(authorities));
        }
        return new ServerTrust(builder.build());
    }

    /**
     * Returns the certificates with which a server calls the client port of another member. Its own certificate is also
     * valid for a client if the cluster asks clients for one.
     */
    public static ServerTrust ofMember(SecuritySettings security) throws IOException {
        TlsSettings tls = security.clients();
        PeerTlsSettings peers = security.peers();
        Path authorities = tls.authorities();
        if (authorities == null && peers != null && peers.files() != null) {
            authorities = peers.files().authorities();
        }
        Path certificates = tls.certificates();
        Path key = tls.key();
        return of(
                authorities, certificates == null || key == null ? null : new TlsFiles(certificates, key, null, null));
    }

    /** Accepts all certificates. */
    public static ServerTrust unverified(@Nullable TlsFiles own) throws IOException {
        return new ServerTrust(
                builder(own).trustManager(InsecureTrustManagerFactory.INSTANCE).build());
    }

    private static SslContextBuilder builder(@Nullable TlsFiles own) throws IOException {
        // A resumed session would accept a certificate that has expired since. The JDK has no switch to prevent it.
        SslContextBuilder builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .sessionTimeout(1);
        return own == null
                ? builder
                : builder.keyManager(TlsCredentials.read(own).keyManager());
    }

    SslContext context() {
        return context;
    }
}
