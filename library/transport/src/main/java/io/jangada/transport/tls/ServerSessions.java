package io.jangada.transport.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The context of a port whose clients can resume their sessions. Thread-safe.
 *
 * <p>The JDK checks no certificate when it resumes a session, but only the context that has created a session can
 * resume it. So the context is replaced whenever a check could have another result: after a change of the credentials,
 * and after the expiry of a certificate of either side. Each client then repeats the full handshake once.
 */
final class ServerSessions {
    /** Only clients of TLS 1.2 without session tickets need the cache, and no budget covers their certificates. */
    private static final int CACHED_SESSIONS = 64;

    private final Supplier<TlsCredentials> credentials;
    private final Function<X509Certificate, @Nullable String> check;
    private final InstantSource clock;
    private @Nullable Period period;

    private record Period(TlsCredentials credentials, SSLContext context, AtomicLong endMillis) {}

    /** @param check returns the reason to refuse a verified certificate, or null. Its result must not change */
    ServerSessions(
            Supplier<TlsCredentials> credentials,
            Function<X509Certificate, @Nullable String> check,
            InstantSource clock) {
        this.credentials = credentials;
        this.check = check;
        this.clock = clock;
    }

    /** Returns the context for the next connection. */
    synchronized SSLContext context() {
        TlsCredentials current = credentials.get();
        long nowMillis = clock.millis();
        if (period == null
                || !period.credentials().equals(current)
                || nowMillis > period.endMillis().get()) {
            AtomicLong endMillis = new AtomicLong(nextExpiryMillis(current.all(), nowMillis));
            SSLContext context = current.context(current.trustManager()
                    .map(authorities -> new ClientTrust(authorities, endMillis))
                    .orElse(null));
            context.getServerSessionContext().setSessionCacheSize(CACHED_SESSIONS);
            period = new Period(current, context, endMillis);
        }
        return period.context();
    }

    /** Skips the certificates that have already expired: no later check can depend on them. */
    private static long nextExpiryMillis(Collection<X509Certificate> certificates, long nowMillis) {
        return certificates.stream()
                .mapToLong(certificate -> certificate.getNotAfter().toInstant().toEpochMilli())
                .filter(endMillis -> endMillis >= nowMillis)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Accepts the clients of trusted authorities that pass the further check, and shortens the period to their end. */
    private final class ClientTrust implements X509TrustManager {
        private final X509TrustManager authorities;
        private final AtomicLong endMillis;

        ClientTrust(X509TrustManager authorities, AtomicLong endMillis) {
            this.authorities = authorities;
            this.endMillis = endMillis;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            // The time is read first, because a certificate can expire during the check.
            long expiryMillis = nextExpiryMillis(List.of(chain), clock.millis());
            authorities.checkClientTrusted(chain, authType);
            String problem = check.apply(chain[0]);
            if (problem != null) {
                throw new CertificateException(problem);
            }
            endMillis.accumulateAndGet(expiryMillis, Math::min);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("this trust manager verifies only clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authorities.getAcceptedIssuers();
        }
    }
}
