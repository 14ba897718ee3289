package io.jangada.transport.tls;

import io.jangada.api.internal.SafeText;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts certificates that these authorities have signed and not revoked, while the authority itself is valid.
 *
 * <p>The JDK checks the signatures, times and uses of the certificates, but not the times of an authority. Its own
 * check of revocations is off: it needs a current list of each authority, and it can connect to addresses in the
 * certificates.
 */
final class AuthorityTrust extends X509ExtendedTrustManager {
    private final Set<X509Certificate> authorities;
    private final Revocations revocations;
    private final InstantSource clock;
    private volatile Anchors anchors;

    /** The certificates that lead to an authority. Open connections are checked often, and signatures are slow. */
    private final Set<X509Certificate> signed =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The trust manager of the JDK for some authorities. */
    private record Anchors(Set<X509Certificate> authorities, X509ExtendedTrustManager trust) {

        static Anchors of(Set<X509Certificate> authorities) throws GeneralSecurityException {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(new CertPathTrustManagerParameters(rules(authorities, new X509CertSelector())));
            return new Anchors(authorities, (X509ExtendedTrustManager) factory.getTrustManagers()[0]);
        }
    }

    private static PKIXBuilderParameters rules(Set<X509Certificate> authorities, X509CertSelector target)
            throws GeneralSecurityException {
        Set<TrustAnchor> anchors = authorities.stream()
                .map(certificate -> new TrustAnchor(certificate, null))
                .collect(Collectors.toSet());
        PKIXBuilderParameters rules = new PKIXBuilderParameters(anchors, target);
        rules.setRevocationEnabled(false);
        return rules;
    }

    /**
     * Creates a trust manager.
     *
     * @param authorities at least one certificate
     * @param clock decides which authorities are valid
     */
    AuthorityTrust(Set<X509Certificate> authorities, Revocations revocations, InstantSource clock)
            throws GeneralSecurityException {
        // A chain can omit an authority of this set, so the check of the chain would miss its revocation.
        this.authorities = authorities.stream()
                .filter(authority -> !revocations.contain(authority))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        this.revocations = revocations;
        this.clock = clock;
        this.anchors = Anchors.of(authorities);
    }

    /** A check of the JDK. */
    private interface Check {
        void run(X509ExtendedTrustManager trust) throws CertificateException;
    }

    private X509ExtendedTrustManager trustAt(Instant now) throws GeneralSecurityException {
        Set<X509Certificate> valid = authorities.stream()
                .filter(authority -> Validity.problemOf(authority, now) == null)
                .collect(Collectors.toSet());
        if (valid.isEmpty()) {
            throw new CertificateException("no trusted authority is valid", new CertPathBuilderException());
        }
        Anchors known = anchors;
        if (!known.authorities().equals(valid)) {
            known = Anchors.of(valid);
            anchors = known;
        }
        return known.trust();
    }

    private void check(X509Certificate[] chain, Check check) throws CertificateException {
        Instant now = clock.instant();
        try {
            check.run(trustAt(now));
        } catch (GeneralSecurityException e) {
            // The JDK chooses the alert for the other side by this cause.
            throw new CertificateException(explain(chain, e, now), e.getCause() == null ? e : e.getCause());
        }
        for (X509Certificate certificate : chain) {
            if (revocations.contain(certificate)) {
                String text = CertificateText.describe(certificate) + " has been revoked. Replace it by a new one";
                throw new CertificateException(
                        text, new CertPathValidatorException(text, null, null, -1, BasicReason.REVOKED));
            }
        }
        signed.add(chain[0]);
    }

    /** Returns whether the chain of an open connection leads to one of these authorities, even if it has expired. */
    boolean hasSigned(X509Certificate[] chain) {
        if (signed.contains(chain[0])) {
            return true;
        }
        Instant now = clock.instant();
        Instant allValid = Arrays.stream(chain)
                .map(certificate -> certificate.getNotBefore().toInstant())
                .filter(start -> !start.isAfter(now))
                .max(Comparator.naturalOrder())
                .orElse(now);
        X509CertSelector target = new X509CertSelector();
        target.setCertificate(chain[0]);
        try {
            PKIXBuilderParameters rules = rules(authorities, target);
            rules.setDate(Date.from(allValid));
            rules.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(List.of(chain))));
            CertPathBuilder.getInstance("PKIX").build(rules);
        } catch (GeneralSecurityException e) {
            return false;
        }
        signed.add(chain[0]);
        return true;
    }

    private String explain(X509Certificate[] chain, GeneralSecurityException problem, Instant now) {
        String ofChain = Validity.problemOfChain(Arrays.asList(chain), now);
        if (ofChain != null) {
            return ofChain;
        }
        String ofAuthority = Validity.problemOfAlternatives(issuersOf(chain[chain.length - 1], authorities), now);
        if (ofAuthority != null) {
            return "the authority of " + CertificateText.describe(chain[0]) + " is not valid: " + ofAuthority;
        }
        if (problem.getCause() instanceof CertPathBuilderException) {
            return CertificateText.describe(chain[0]) + " was signed by "
                    + CertificateText.quoted(
                            chain[chain.length - 1].getIssuerX500Principal().getName())
                    + ", which is none of the trusted authorities: "
                    + Arrays.stream(getAcceptedIssuers())
                            .map(authority -> CertificateText.quoted(
                                    authority.getSubjectX500Principal().getName()))
                            .collect(Collectors.joining(", "))
                    + ". Use a certificate of one of these, or add its authority to the trusted ones";
        }
        return CertificateText.describe(chain[0]) + " cannot be used: " + SafeText.escape(problem.getMessage());
    }

    /** Returns the authorities that have the name of the issuer of a certificate. */
    static List<X509Certificate> issuersOf(X509Certificate certificate, Set<X509Certificate> authorities) {
        return authorities.stream()
                .filter(authority -> authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
                .toList();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, trust -> trust.checkClientTrusted(chain, authType));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, trust -> trust.checkClientTrusted(chain, authType, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, trust -> trust.checkClientTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, trust -> trust.checkServerTrusted(chain, authType));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, trust -> trust.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, trust -> trust.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.toArray(X509Certificate[]::new);
    }
}
