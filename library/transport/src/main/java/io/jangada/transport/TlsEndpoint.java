package io.jangada.transport;

import static java.util.Objects.requireNonNullElse;

import io.jangada.api.Protection;
import io.jangada.transport.tls.GuardedSslHandler;
import io.jangada.transport.tls.Port;
import io.jangada.transport.tls.TlsSetup;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS handlers of the connections of one transport. A thread of its own computes the signatures of the
 * handshakes, so that many new connections do not delay the messages of the others.
 */
final class TlsEndpoint implements AutoCloseable {

    /** The time for the last bytes of a connection that is being closed. */
    private static final long CLOSE_MILLIS = 1_000;

    private final PeerTls settings;
    private final TlsSetup credentials;
    private final PeerCertificates certificates;
    private final int handshakeTimeoutMillis;
    private final ThreadPoolExecutor executor;

    private TlsEndpoint(PeerTls settings, TlsSetup credentials, TransportConfig config, MemberDirectory directory) {
        this.settings = settings;
        this.credentials = credentials;
        this.certificates = new PeerCertificates(credentials, settings, directory);
        this.handshakeTimeoutMillis = config.timing().handshakeTimeoutMillis();
        this.executor = new ThreadPoolExecutor(1, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "jangada-" + config.self() + "-tls");
            thread.setDaemon(true);
            return thread;
        });
        executor.allowCoreThreadTimeOut(true);
    }

    /**
     * Reads the certificates, or else the secret. Returns null for plain text.
     *
     * @throws IOException if a file cannot be used. The message contains its path, the reason and what to do
     */
    static @Nullable TlsEndpoint open(@Nullable PeerTls tls, TransportConfig config, MemberDirectory directory)
            throws IOException {
        Protection protection = config.protection();
        if (tls != null && protection.isExplicit()) {
            throw new IllegalStateException("Cannot use TLS with secret() or insecure(). Remove one of them");
        }
        InetSocketAddress reached = requireNonNullElse(config.advertised(), config.listen());
        TlsSetup credentials =
                tls != null ? tls.open() : Port.PEERS.open(protection, true, List.of(config.listen(), reached));
        PeerTls rules = PeerTls.orRulesOf(tls, protection);
        return credentials == null ? null : new TlsEndpoint(rules, credentials, config, directory);
    }

    boolean isSecret() {
        return credentials.isSecret();
    }

    /** Returns whether this node also talks to nodes that do not use TLS. */
    boolean acceptsPlainText() {
        return settings.acceptsPlainText();
    }

    /** Returns false for the secret of the user, which also a program for another group has. */
    boolean demandsCredential(Protection protection) {
        return (settings.verifiesPeers() || protection.secret() != null) && !acceptsPlainText();
    }

    byte[] run(BlockingExchange exchange, byte[] request) throws IOException {
        return exchange.run(request, settings, credentials);
    }

    /** Returns the rules for the certificates of other nodes. */
    PeerCertificates certificates() {
        return certificates;
    }

    /** Adds an action that runs after each change of the certificates or revocation lists. */
    void onChange(Runnable action) {
        credentials.onChange(action);
    }

    /** Returns the handler of a connection that this node opens. */
    SslHandler dialing() {
        return handler(credentials.clientEngine(null));
    }

    /** Returns the handler of a connection that another node has opened. */
    SslHandler listening() {
        return handler(credentials.uncheckedServerEngine());
    }

    private SslHandler handler(SSLEngine engine) {
        SslHandler handler = new GuardedSslHandler(engine, executor);
        handler.setHandshakeTimeoutMillis(handshakeTimeoutMillis);
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_MILLIS);
        return handler;
    }

    @Override
    public void close() {
        credentials.close();
        executor.shutdown();
    }
}
