package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.Protection;
import io.jangada.transport.tls.GuardedSslHandler;
import io.jangada.transport.tls.Port;
import io.jangada.transport.tls.TlsSetup;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates the TLS handlers of one client or server from its current credentials. Thread-safe. */
final class TlsHandlers implements AutoCloseable {
    private final TlsSetup setup;

    /** True if connections in plain text are accepted too. */
    final boolean orPlain;

    private TlsHandlers(TlsSetup setup, boolean orPlain) {
        this.setup = setup;
        this.orPlain = orPlain;
    }

    /** Reads the certificates, or else the secret. Returns null for plain text. */
    static @Nullable TlsHandlers open(
            @Nullable RemoteTls tls, Protection protection, boolean serves, List<InetSocketAddress> addresses)
            throws IOException {
        TlsSetup setup;
        if (tls == null) {
            setup = Port.CLIENTS.open(protection, serves, addresses);
        } else if (tls.files != null) {
            setup = TlsSetup.ofFiles("remote clients", tls.files, null);
        } else if (tls.context != null) {
            setup = TlsSetup.ofContext(tls.context, tls.verifiesClients);
        } else {
            setup = TlsSetup.trusting(requireNonNull(tls.authorities));
        }
        return setup == null ? null : new TlsHandlers(setup, protection.acceptsPlainText());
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

    /** Returns why the other side is not accepted, if it was revoked after the handshake. Otherwise returns null. */
    @Nullable
    String revocationOf(SslHandler handler) {
        return handler.handshakeFuture().isSuccess()
                ? setup.revocationOf(handler.engine().getSession())
                : null;
    }

    @Override
    public void close() {
        setup.close();
    }
}
