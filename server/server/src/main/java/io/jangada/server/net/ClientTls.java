package io.jangada.server.net;

import io.jangada.api.internal.SafeText;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.StartException;
import io.jangada.server.config.TlsSettings;
import io.jangada.transport.tls.GuardedSslHandler;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFailure;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.tls.TlsSetup;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.KeyedCertificate;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for the connections of clients. After a change of the files, new connections use the new content, and open ones
 * are closed if their certificate is revoked or its authority removed.
 */
public final class ClientTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);
    private static final Duration VALIDITY = Duration.ofDays(365);
    private static final String[] PROTOCOLS = {"h2", "http/1.1"};

    /** The cipher suites of Go that some or all versions of Java disable. */
    private static final Pattern WEAK_SUITE_OF_GO =
            Pattern.compile("TLS_(ECDHE_RSA|ECDHE_ECDSA|RSA)_WITH_(RC4_128|3DES_EDE_CBC)_SHA"
                    + "|TLS_RSA_WITH_AES_(128_(CBC_SHA(256)?|GCM_SHA256)|256_(CBC_SHA|GCM_SHA384))");

    /** The engine and the session of a connection. */
    private static final long ENGINE_BYTES = 8 << 10;

    /** The JDK collects a message of the handshake up to this size. */
    private static final long HANDSHAKE_BYTES = 32 << 10;

    private final TlsSettings settings;
    private final TlsSetup setup;
    private final Supplier<SSLEngine> engines;
    private final List<String> supportedSuites;
    private final Map<ChannelHandlerContext, SSLSession> verified = new ConcurrentHashMap<>();

    private ClientTls(TlsSettings settings, TlsSetup setup, Function<X509Certificate, @Nullable String> check) {
        this.engines = setup.resumingServerEngines(check);
        this.supportedSuites = settings.cipherSuites().isEmpty()
                ? List.of()
                : List.of(setup.clientSockets().getSupportedCipherSuites());
        this.settings = settings;
        this.setup = setup;
    }

    /**
     * Reads the certificates.
     *
     * @param urls the addresses of the server, for a certificate that signs itself
     * @param check returns the reason to refuse a verified certificate of a client, or null to accept it
     * @throws StartException if they cannot be used
     */
    public static ClientTls open(
            TlsSettings settings, List<HttpUrl> urls, Function<X509Certificate, @Nullable String> check) {
        try {
            TlsSetup setup = settings.certificates() == null || settings.key() == null
                    ? TlsSetup.of(selfSigned(urls), settings.authorities() != null)
                    : TlsSetup.ofFiles(
                            "clients",
                            new TlsFiles(
                                    settings.certificates(),
                                    settings.key(),
                                    settings.authorities(),
                                    settings.revocations()),
                            null);
            ClientTls tls = new ClientTls(settings, setup, check).withKnownCipherSuites();
            setup.onChange(() -> tls.verified.forEach(tls::closeIfRevoked));
            return tls;
        } catch (IOException | GeneralSecurityException e) {
            throw new StartException("cannot use TLS for clients: " + e.getMessage(), e);
        }
    }

    private static TlsCredentials selfSigned(List<HttpUrl> urls) throws GeneralSecurityException {
        List<String> hosts = urls.stream()
                .map(url -> url.isSocket() ? "localhost" : url.bareHost())
                .distinct()
                .toList();
        return TlsCredentials.of(KeyedCertificate.selfSigned(
                CertificateProfile.tls("jangada", hosts, Set.of(CertificateProfile.Use.SERVER), VALIDITY)));
    }

    private ClientTls withKnownCipherSuites() {
        for (String suite : settings.cipherSuites()) {
            if (supportedSuites.contains(suite)) {
                continue;
            }
            if (!WEAK_SUITE_OF_GO.matcher(suite).matches()) {
                close();
                throw new StartException(
                        "the cipher suite '" + suite + "' (--cipher-suites) is unknown to this Java. It knows "
                                + String.join(", ", supportedSuites));
            }
            LOG.info("the cipher suite {} (--cipher-suites) is not used: this Java considers it too weak", suite);
        }
        return this;
    }

    /** Returns when the certificate of the server expires. */
    public Instant expiry() {
        return setup.expiry().orElseThrow();
    }

    /** Lets a new connection begin with TLS. */
    public void addTo(ChannelPipeline pipeline, ClientBudget budget) {
        SSLEngine engine = engines.get();
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(PROTOCOLS);
        parameters.setProtocols(settings.versions().toArray(String[]::new));
        if (!settings.cipherSuites().isEmpty()) {
            // As in etcd, a list for TLS 1.2 leaves the few suites of TLS 1.3 enabled. All of them are secure.
            boolean limitsTls13 = settings.cipherSuites().stream().anyMatch(TlsSettings::isOfTls13);
            parameters.setCipherSuites(Stream.concat(
                            Arrays.stream(parameters.getCipherSuites())
                                    .filter(suite -> !limitsTls13 && TlsSettings.isOfTls13(suite)),
                            settings.cipherSuites().stream().filter(supportedSuites::contains))
                    .distinct()
                    .toArray(String[]::new));
        }
        engine.setSSLParameters(parameters);
        SslHandler handler = new ChargedHandler(engine, budget);
        pipeline.addLast(handler);
        ChannelHandlerContext context = pipeline.context(handler);
        handler.handshakeFuture().addListener(done -> {
            Throwable failure = done.cause();
            if (failure == null && setup.isMutual()) {
                SSLSession session = engine.getSession();
                verified.put(context, session);
                context.channel().closeFuture().addListener(closed -> verified.remove(context));
                // The files may have changed during the handshake.
                closeIfRevoked(context, session);
            }
            // Port scanners and load balancers close connections without a handshake.
            if (failure != null && !(failure instanceof ClosedChannelException)) {
                LOG.warn(
                        "rejected the connection of a client at {}: {}",
                        pipeline.channel().remoteAddress(),
                        SafeText.escape(TlsFailure.of(failure).explain("this server")));
            }
        });
    }

    private void closeIfRevoked(ChannelHandlerContext context, SSLSession session) {
        String reason = setup.revocationOf(session);
        if (reason != null) {
            LOG.warn(
                    "closing the connection of a client at {}: {}",
                    context.channel().remoteAddress(),
                    SafeText.escape(reason));
            // This skips the handlers of TLS and HTTP, which would wait for the client and its calls.
            context.close();
        }
    }

    /** Charges the engine and the incomplete record of a connection. */
    private static final class ChargedHandler extends GuardedSslHandler {
        private final ClientBudget budget;
        private long receivedBytes;
        private long chargedBytes;

        ChargedHandler(SSLEngine engine, ClientBudget budget) {
            super(engine);
            this.budget = budget;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
            receivedBytes += ((ByteBuf) bytes).readableBytes();
            super.channelRead(context, bytes);
            long handshakeBytes = handshakeFuture().isDone() ? 0 : Math.min(receivedBytes, HANDSHAKE_BYTES);
            charge(
                    context.isRemoved()
                            ? 0
                            : ENGINE_BYTES + handshakeBytes + internalBuffer().capacity());
        }

        @Override
        protected void reportRefusal(ChannelHandlerContext context, String reason) {
            budget.refused(Limit.CONTROL_FRAMES, HttpServer.clientOf(context.channel()));
        }

        @Override
        public void handlerRemoved0(ChannelHandlerContext context) throws Exception {
            charge(0);
            super.handlerRemoved0(context);
        }

        private void charge(long bytes) {
            if (bytes != chargedBytes) {
                budget.addShared(bytes - chargedBytes);
                chargedBytes = bytes;
            }
        }
    }

    @Override
    public void close() {
        setup.close();
    }
}
