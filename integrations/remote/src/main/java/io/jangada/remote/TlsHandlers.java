package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.transport.tls.GuardedSslHandler;
import io.jangada.transport.tls.TlsSetup;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Creates the TLS handlers of one client or server from its current credentials. Thread-safe. */
final class TlsHandlers implements AutoCloseable {
    private final TlsSetup setup;

    TlsHandlers(RemoteTls settings) throws IOException {
        if (settings.files != null) {
            setup = TlsSetup.ofFiles("remote clients", settings.files, null);
        } else if (settings.context != null) {
            setup = TlsSetup.ofContext(settings.context, settings.verifiesClients);
        } else {
            setup = TlsSetup.trusting(requireNonNull(settings.authorities));
        }
    }

    SslHandler forServer() {
        return configured(new GuardedSslHandler(setup.serverEngine(UnaryOperator.identity())));
    }

    SslHandler forClientOf(InetSocketAddress server) {
        return configured(new GuardedSslHandler(setup.clientEngine(server), Network.BLOCKING));
    }

    private static SslHandler configured(SslHandler handler) {
        // The idle timeout of the connection also limits the handshake.
        handler.setHandshakeTimeoutMillis(0);
        handler.setCloseNotifyFlushTimeoutMillis(500);
        return handler;
    }

    /** Returns whether the certificate of the other side was revoked after the handshake. */
    boolean isRevoked(SslHandler handler) {
        if (!setup.isMutual() || !handler.handshakeFuture().isSuccess()) {
            return false;
        }
        try {
            return Arrays.stream(handler.engine().getSession().getPeerCertificates())
                    .anyMatch(certificate -> setup.isRevoked((X509Certificate) certificate));
        } catch (SSLPeerUnverifiedException e) {
            return true;
        }
    }

    @Override
    public void close() {
        setup.close();
    }
}
