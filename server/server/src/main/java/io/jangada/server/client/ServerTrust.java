package io.jangada.server.client;

import io.grpc.netty.GrpcSslContexts;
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

    /** Accepts the certificates that the authorities of Java have signed. The client has no certificate. */
    public static ServerTrust ofJava() throws IOException {
        return of(null, null);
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
