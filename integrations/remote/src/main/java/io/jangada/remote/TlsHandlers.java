package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.transport.tls.GuardedSslHandler;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.WatchedCredentials;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates the TLS handlers of one client or server from its current credentials. Thread-safe. */
final class TlsHandlers implements AutoCloseable {
    private final @Nullable WatchedCredentials watched;
    private final Supplier<SSLContext> context;
    private final boolean verifiesClients;

    TlsHandlers(RemoteTls settings) throws IOException {
        verifiesClients = settings.verifiesClients;
        if (settings.files != null) {
            WatchedCredentials files = WatchedCredentials.open("remote clients", settings.files);
            watched = files;
            context = () -> files.current().context();
        } else if (settings.context != null) {
            SSLContext shared = settings.context;
            watched = null;
            context = () -> shared;
        } else {
            TrustManager trust = TlsCredentials.trustOf(requireNonNull(settings.authorities));
            watched = null;
            // A new context resumes no session, so each handshake verifies the certificate.
            context = () -> TlsCredentials.newContext(null, trust);
        }
    }

    SslHandler forServer() {
        SSLEngine engine = context.get().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(verifiesClients);
        return configured(new GuardedSslHandler(engine));
    }

    SslHandler forClientOf(InetSocketAddress server) {
        SSLEngine engine = context.get().createSSLEngine(server.getHostString(), server.getPort());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return configured(new GuardedSslHandler(engine, Network.BLOCKING));
    }

    private static SslHandler configured(SslHandler handler) {
        handler.engine().setEnabledProtocols(new String[] {"TLSv1.3"});
        // The idle timeout of the connection also limits the handshake.
        handler.setHandshakeTimeoutMillis(0);
        handler.setCloseNotifyFlushTimeoutMillis(500);
        return handler;
    }

    /** Returns whether the certificate of the other side was revoked after the handshake. */
    boolean isRevoked(SslHandler handler) {
        if (watched == null || !verifiesClients || !handler.handshakeFuture().isSuccess()) {
            return false;
        }
        TlsCredentials current = watched.current();
        try {
            return Arrays.stream(handler.engine().getSession().getPeerCertificates())
                    .anyMatch(certificate -> current.isRevoked((X509Certificate) certificate));
        } catch (SSLPeerUnverifiedException e) {
            return true;
        }
    }

    @Override
    public void close() {
        if (watched != null) {
            watched.close();
        }
    }
}
