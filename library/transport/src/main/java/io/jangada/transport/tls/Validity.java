package io.jangada.transport.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Objects;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Checks the validity periods of certificates. Each method returns the problem with its remedy, or null. */
public final class Validity {
    private Validity() {}

    static @Nullable String problemOf(X509Certificate certificate, Instant now) {
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isAfter(end)) {
            return CertificateText.describe(certificate) + " has expired on " + end + ". Renew it";
        }
        return now.isBefore(start)
                ? CertificateText.describe(certificate) + " is not valid before " + start
                        + ". Correct the clocks of the machines"
                : null;
    }

    /** Requires that all certificates of a chain are valid. */
    static @Nullable String problemOfChain(Collection<X509Certificate> chain, Instant now) {
        return chain.stream()
                .map(certificate -> problemOf(certificate, now))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Requires that one of these alternatives is valid, unless there are none. */
    static @Nullable String problemOfAlternatives(Collection<X509Certificate> alternatives, Instant now) {
        return alternatives.stream().anyMatch(certificate -> problemOf(certificate, now) == null)
                ? null
                : problemOfChain(alternatives, now);
    }

    /**
     * Requires that no certificate of the other side has expired since the session was created, and invalidates the
     * session otherwise. The JDK resumes a session without asking the trust manager, so a connection whose context is
     * shared needs this check after its handshake.
     */
    public static @Nullable String problemOfSession(SSLSession session, Instant now) {
        Certificate[] chain;
        try {
            chain = session.getPeerCertificates();
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
        Instant created = Instant.ofEpochMilli(session.getCreationTime());
        for (Certificate certificate : chain) {
            // The trust manager has decided about certificates that had expired before.
            if (certificate instanceof X509Certificate dated
                    && !created.isAfter(dated.getNotAfter().toInstant())) {
                String problem = problemOf(dated, now);
                if (problem != null) {
                    session.invalidate();
                    return problem;
                }
            }
        }
        return null;
    }
}
