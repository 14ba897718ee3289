package io.jangada.transport.tls;

import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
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
    private final SSLContext context;

    private TlsCredentials(
            List<X509Certificate> chain, PrivateKey key, Set<X509Certificate> authorities, Revocations revocations)
            throws GeneralSecurityException {
        this.chain = List.copyOf(chain);
        this.key = key;
        this.authorities = authorities;
        this.revocations = revocations;
        this.keyManager = new OwnKey(key, this.chain);
        this.trustManager = authorities.isEmpty() ? null : new AuthorityTrust(authorities, revocations);
        // Without a trust manager, the context accepts no certificate.
        this.context = context(trustManager);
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
        return new TlsCredentials(List.of(own.certificate()), own.key(), Set.of(), Revocations.NONE);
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
            return new TlsCredentials(chain, key, authorities, revocations);
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot use TLS with " + files.certificates() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns a context for clients and servers. It accepts the certificates that {@link #trustManager} accepts; the
     * user must request a client certificate and check the names in certificates.
     */
    public SSLContext context() {
        return context;
    }

    /**
     * Returns a check that accepts the certificates of these authorities.
     *
     * @throws IOException if the file cannot be used. The message contains its path, the reason and what to do
     */
    public static X509ExtendedTrustManager trustOf(Path authorities) throws IOException {
        try {
            return new AuthorityTrust(
                    new LinkedHashSet<>(PemFile.read(authorities).certificates()), Revocations.NONE);
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot use " + authorities + ": " + e.getMessage(), e);
        }
    }

    /** Returns a context with the own certificate and another rule for those of the other side. */
    public SSLContext context(@Nullable TrustManager trust) throws GeneralSecurityException {
        SSLContext created = SSLContext.getInstance("TLS");
        created.init(
                new KeyManager[] {keyManager}, trust == null ? new TrustManager[0] : new TrustManager[] {trust}, null);
        return created;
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
        X509Certificate last = chain.get(chain.size() - 1);
        return authorities.stream()
                .filter(authority -> authority.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** Returns the own certificates and those of the authorities, each only once. */
    Set<X509Certificate> all() {
        Set<X509Certificate> all = new LinkedHashSet<>(chain);
        all.addAll(authorities);
        return all;
    }
}
