package io.jangada.transport.tls;

import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS engines and sockets of one port or client, from its current credentials. They use TLS 1.3. If files
 * name the authorities, each connection gets a new context, so that no resumed session skips a check. The exception is
 * {@link #resumingServerEngines}. Thread-safe.
 */
public final class TlsSetup implements AutoCloseable {
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private final Supplier<SSLContext> contexts;

    /** If not null, these credentials replace {@link #contexts} for incoming connections. */
    private final @Nullable Supplier<TlsCredentials> own;

    private final List<WatchedCredentials> watched;
    private final boolean mutual;

    private TlsSetup(
            Supplier<SSLContext> contexts,
            @Nullable Supplier<TlsCredentials> own,
            boolean mutual,
            WatchedCredentials... watched) {
        this.contexts = contexts;
        this.own = own;
        this.mutual = mutual;
        this.watched = List.of(watched);
    }

    /**
     * Uses files, and reads them again when they change.
     *
     * @param use the connections, for log lines
     * @param client another certificate and key for outgoing connections, or null
     * @throws IOException if a file cannot be used. The message contains its path, the reason and what to do
     */
    public static TlsSetup ofFiles(String use, TlsFiles files, @Nullable TlsFiles client) throws IOException {
        WatchedCredentials incoming = WatchedCredentials.open(use, files);
        boolean mutual = files.authorities() != null;
        if (client == null) {
            return new TlsSetup(() -> incoming.current().context(), incoming::current, mutual, incoming);
        }
        try {
            TlsFiles all = new TlsFiles(client.certificates(), client.key(), files.authorities(), files.revocations());
            WatchedCredentials outgoing = WatchedCredentials.open("outgoing " + use, all);
            return new TlsSetup(() -> outgoing.current().context(), incoming::current, mutual, incoming, outgoing);
        } catch (IOException | RuntimeException e) {
            incoming.close();
            throw e;
        }
    }

    static TlsSetup ofSecret(WatchedCredentials secret) {
        return new TlsSetup(() -> secret.current().context(), secret::current, true, secret);
    }

    /**
     * Uses credentials that never change. If {@code mutual}, clients need a certificate. The result need not be closed.
     */
    public static TlsSetup of(TlsCredentials own, boolean mutual) {
        return new TlsSetup(own::context, () -> own, mutual);
    }

    /** Uses the keys and the trust manager of a context. If {@code mutual}, clients need a certificate. */
    public static TlsSetup ofContext(SSLContext context, boolean mutual) {
        return new TlsSetup(() -> context, null, mutual);
    }

    /** Uses a file with authorities, for a client without a certificate. The result need not be closed. */
    public static TlsSetup trusting(Path authorities) throws IOException {
        TrustManager trust = TlsCredentials.trustOf(authorities);
        return new TlsSetup(() -> TlsCredentials.newContext(null, trust), null, false);
    }

    /** Uses a self-signed certificate and accepts any other, for encryption without authentication. */
    public static TlsSetup unverified() {
        KeyedCertificate own = KeyedCertificate.selfSigned(
                CertificateProfile.tls("jangada", List.of(), Set.of(Use.SERVER, Use.CLIENT), Duration.ofDays(3_650)));
        return ofContext(
                TlsCredentials.newContext(new OwnKey(own.key(), List.of(own.certificate())), ChainTrust.any()), false);
    }

    /** Returns an engine for an incoming connection. {@code rule} can replace the check of the authorities in files. */
    public SSLEngine serverEngine(UnaryOperator<X509TrustManager> rule) {
        return serverEngineOf(incoming(rule));
    }

    /**
     * Returns a source of engines for incoming connections, whose clients can resume their sessions until the
     * credentials change or a certificate expires. Not for a setup {@linkplain #ofContext of a context}.
     *
     * @param check returns the reason to refuse a verified certificate, or null. Its result must not change
     */
    public Supplier<SSLEngine> resumingServerEngines(Function<X509Certificate, @Nullable String> check) {
        ServerSessions sessions = new ServerSessions(Objects.requireNonNull(own), check, InstantSource.system());
        return () -> serverEngineOf(sessions.context());
    }

    private SSLEngine serverEngineOf(SSLContext context) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(forServer(engine.getSSLParameters()));
        return engine;
    }

    /**
     * Returns an engine for an incoming connection whose handshake may accept any certificate, so that a refusal can be
     * explained. Call {@link #requireTrusted} after the handshake.
     */
    public SSLEngine uncheckedServerEngine() {
        return serverEngine(authorities -> ChainTrust.any());
    }

    /** Returns an engine for an outgoing connection. If {@code server} is null, the caller checks the host name. */
    public SSLEngine clientEngine(@Nullable InetSocketAddress server) {
        // Without host and port, the engine resumes no session.
        SSLEngine engine = server == null
                ? contexts.get().createSSLEngine()
                : contexts.get().createSSLEngine(server.getHostString(), server.getPort());
        engine.setUseClientMode(true);
        engine.setSSLParameters(forClient(engine.getSSLParameters(), server != null));
        return engine;
    }

    /** Adds TLS to an incoming connection, of which the caller has read these bytes. It closes the plain socket. */
    public SSLSocket accept(Socket plain, byte[] consumed) throws IOException {
        SSLSocket socket = (SSLSocket) incoming(UnaryOperator.identity())
                .getSocketFactory()
                .createSocket(plain, new ByteArrayInputStream(consumed), false);
        socket.setSSLParameters(forServer(socket.getSSLParameters()));
        return socket;
    }

    /** Adds TLS to an outgoing connection. Unless {@code checksHost}, the caller checks the host name. */
    public SSLSocket connect(Socket plain, String host, int port, boolean checksHost) throws IOException {
        SSLSocket socket = (SSLSocket) clientSockets().createSocket(plain, host, port, true);
        socket.setSSLParameters(forClient(socket.getSSLParameters(), checksHost));
        return socket;
    }

    /** Returns the sockets for an HTTPS client, which chooses the version of TLS and checks the host name. */
    public SSLSocketFactory clientSockets() {
        return contexts.get().getSocketFactory();
    }

    private SSLContext incoming(UnaryOperator<X509TrustManager> rule) {
        if (own == null) {
            return contexts.get();
        }
        TlsCredentials current = own.get();
        return current.trustManager().map(rule).map(current::context).orElseGet(current::context);
    }

    private SSLParameters forServer(SSLParameters parameters) {
        parameters.setProtocols(PROTOCOLS);
        parameters.setNeedClientAuth(mutual);
        return parameters;
    }

    private static SSLParameters forClient(SSLParameters parameters, boolean checksHost) {
        parameters.setProtocols(PROTOCOLS);
        parameters.setEndpointIdentificationAlgorithm(checksHost ? "HTTPS" : null);
        return parameters;
    }

    /** Returns whether both sides need a trusted certificate. */
    public boolean isMutual() {
        return mutual;
    }

    /** Checks the certificates that {@link #uncheckedServerEngine} has accepted. */
    public void requireTrusted(X509Certificate[] chain) throws CertificateException {
        if (own != null) {
            own.get().trustManager().orElseThrow().checkClientTrusted(chain, "UNKNOWN");
        }
    }

    /** Returns whether the credentials come from a secret. Its certificates name neither hosts nor callers. */
    public boolean isSecret() {
        return own != null && own.get().isSecret();
    }

    /** Returns why the other side is not accepted, if it was revoked after its handshake. Otherwise returns null. */
    public @Nullable String revocationOf(SSLSession session) {
        X509Certificate[] chain = certificatesOf(session);
        return own == null || chain.length == 0 ? null : own.get().revocationOf(chain);
    }

    /** Returns the certificates of the other side, which may be none. */
    public static X509Certificate[] certificatesOf(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates()).toArray(X509Certificate[]::new);
        } catch (SSLPeerUnverifiedException e) {
            return new X509Certificate[0];
        }
    }

    /** Returns when the first own certificate expires; empty for a context. */
    public Optional<Instant> expiry() {
        return Stream.concat(
                        Stream.ofNullable(own).map(Supplier::get),
                        watched.stream().map(WatchedCredentials::current))
                .map(TlsCredentials::earliestExpiry)
                .min(Comparator.naturalOrder());
    }

    /** Adds an action that runs after each change of the files. */
    public void onChange(Runnable action) {
        watched.forEach(files -> files.onChange(action));
    }

    @Override
    public void close() {
        watched.forEach(WatchedCredentials::close);
    }
}
