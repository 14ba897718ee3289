package io.jangada.transport.tls;

import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** The verified content of {@link TlsFiles} at one time. Immutable and thread-safe. */
public final class TlsCredentials {
    private final List<X509Certificate> chain;
    private final PrivateKey key;
    private final Set<X509Certificate> authorities;
    private final Revocations revocations;
    private final X509ExtendedKeyManager keyManager;
    private final @Nullable X509ExtendedTrustManager trustManager;
    private final SSLContext resuming;

    private TlsCredentials(
            List<X509Certificate> chain,
            PrivateKey key,
            Set<X509Certificate> authorities,
            Revocations revocations,
            @Nullable SecretTrust secrets)
            throws GeneralSecurityException {
        this.chain = List.copyOf(chain);
        this.key = key;
        this.authorities = authorities;
        this.revocations = revocations;
        this.keyManager = new OwnKey(key, this.chain);
        this.trustManager =
                authorities.isEmpty() ? secrets : new AuthorityTrust(authorities, revocations, InstantSource.system());
        this.resuming = context(null);
    }

    /**
     * Reads and verifies the files.
     *
     * @throws IOException if a file cannot be used. The message contains its path, the reason and what to do
     */
    public static TlsCredentials read(TlsFiles files) throws IOException {
        return of(TlsFileContents.read(files));
    }

    /** Returns credentials that are in no file and accept no certificates. */
    public static TlsCredentials of(KeyedCertificate own) throws GeneralSecurityException {
        return new TlsCredentials(List.of(own.certificate()), own.key(), Set.of(), Revocations.NONE, null);
    }

    static TlsCredentials of(List<X509Certificate> chain, PrivateKey key, SecretTrust secrets)
            throws GeneralSecurityException {
        return new TlsCredentials(chain, key, Set.of(), Revocations.NONE, secrets);
    }

    static TlsCredentials of(TlsFileContents files) throws IOException {
        List<X509Certificate> chain = files.certificates().certificates();
        PrivateKey key = files.key().privateKey();
        if (!PemKeys.match(key, chain.get(0).getPublicKey())) {
            throw files.key()
                    .problem("it is not the key of the first certificate in " + files.certificates()
                            + ". Use the two files that were created together");
        }
        PemFile trusted = files.authorities();
        PemFile revoked = files.revocations();
        Revocations revocations = revoked == null ? Revocations.NONE : Revocations.read(revoked);
        Set<X509Certificate> authorities = trusted == null ? Set.of() : new LinkedHashSet<>(trusted.certificates());
        try {
            return new TlsCredentials(chain, key, authorities, revocations, null);
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot use TLS with " + files.certificates() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns a context for one connection of a client or server. It accepts the certificates that
     * {@link #trustManager} accepts; the user must request a client certificate and check the names in certificates.
     *
     * <p>If certificates are checked, each call returns a new context. The JDK would otherwise resume sessions, and so
     * accept certificates that have expired since.
     */
    public SSLContext context() {
        return trustManager == null ? resuming : context(trustManager);
    }

    /**
     * Returns a check that accepts the certificates of these authorities.
     *
     * @throws IOException if the file cannot be used. The message contains its path, the reason and what to do
     */
    public static X509ExtendedTrustManager trustOf(Path authorities) throws IOException {
        try {
            return new AuthorityTrust(
                    new LinkedHashSet<>(PemFile.read(authorities).certificates()),
                    Revocations.NONE,
                    InstantSource.system());
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot use " + authorities + ": " + e.getMessage(), e);
        }
    }

    /** Returns a new context with the own certificate and another rule for those of the other side. */
    public SSLContext context(@Nullable TrustManager trust) {
        return newContext(keyManager, trust);
    }

    /** Returns a new context. Without a trust manager, it accepts no certificate. */
    public static SSLContext newContext(@Nullable KeyManager key, @Nullable TrustManager trust) {
        try {
            SSLContext created = SSLContext.getInstance("TLS");
            created.init(
                    key == null ? null : new KeyManager[] {key},
                    trust == null ? new TrustManager[0] : new TrustManager[] {trust},
                    null);
            return created;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java platform does not support TLS: " + e.getMessage(), e);
        }
    }

    /** Returns the own certificate with its private key. */
    public KeyedCertificate own() {
        return new KeyedCertificate(chain.get(0), key);
    }

    public X509ExtendedKeyManager keyManager() {
        return keyManager;
    }

    /** Returns the check of certificates of the other side; empty if no file names the authorities. */
    public Optional<X509ExtendedTrustManager> trustManager() {
        return Optional.ofNullable(trustManager);
    }

    /** Returns the own certificate and the intermediate certificates of its chain. */
    public List<X509Certificate> chain() {
        return chain;
    }

    /** Returns whether these credentials come from a secret, whose certificates name no hosts. */
    boolean isSecret() {
        return trustManager instanceof SecretTrust;
    }

    /** Returns why the certificates of an open connection are not accepted after a change of the files, or null. */
    @Nullable
    String revocationOf(X509Certificate[] other) {
        if (trustManager instanceof SecretTrust secrets) {
            return secrets.accepts(other) ? null : "its secret has been removed";
        }
        if (trustManager instanceof AuthorityTrust trusted && !trusted.hasSigned(other)) {
            return "the authority of " + CertificateText.describe(other[0])
                    + " has been removed; use a certificate of a trusted one";
        }
        return Stream.of(other)
                .filter(this::isRevoked)
                .findFirst()
                .map(found -> CertificateText.describe(found) + " has been revoked; replace it by a new one")
                .orElse(null);
    }

    /** Returns whether the revocation lists contain this certificate. */
    public boolean isRevoked(X509Certificate certificate) {
        return revocations.contain(certificate);
    }

    /**
     * Returns the time at which the own certificate stops working: when it, or another certificate up to its authority,
     * expires.
     */
    public Instant earliestExpiry() {
        return Stream.concat(chain.stream(), ownAuthority().stream())
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Returns the certificate of the authority that has signed the own chain, if it is known; the newest of several.
     */
    private Optional<X509Certificate> ownAuthority() {
        return ownAuthorities().stream().max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    private List<X509Certificate> ownAuthorities() {
        return AuthorityTrust.issuersOf(chain.get(chain.size() - 1), authorities);
    }

    /** Returns why no connection can succeed with these certificates at this time, or null. */
    @Nullable
    String problemAt(Instant now) {
        return Stream.of(
                        Validity.problemOfChain(chain, now),
                        Validity.problemOfAlternatives(ownAuthorities(), now),
                        Validity.problemOfAlternatives(authorities, now))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns the own certificates and those of the authorities, each only once. */
    Set<X509Certificate> all() {
        Set<X509Certificate> all = new LinkedHashSet<>(chain);
        all.addAll(authorities);
        return all;
    }
}
