package io.jangada.transport;

import static java.util.Objects.requireNonNull;

import io.jangada.api.Protection;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.tls.TlsSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 for the connections between nodes. Both sides need a certificate.
 *
 * <pre>{@code
 * PeerTls tls = PeerTls.ofFiles(Path.of("n1.crt"), Path.of("n1.key"), Path.of("ca.crt"));
 * RaftNode<Long> node = Jangada.builder(new Counter())
 *         .self(NodeId.of(1), "n1.example.org:7000")
 *         .peer(NodeId.of(2), "n2.example.org:7000")
 *         .directory(Path.of("counter-1"))
 *         .tls(tls)
 *         .start();
 * }</pre>
 *
 * <p>The certificate of a node must be valid for the host of its address, as a subject alternative name, and for
 * clients and servers. If several nodes have the same host, add the URI {@code jangada:member:ID} with the identity of
 * the node to each certificate: a certificate with such URIs is valid only for these nodes.
 *
 * <p>Immutable: each {@code with} method returns a new object.
 */
public final class PeerTls {
    /** The files, or a context, or neither for unverified peers. Only files can have a client certificate. */
    private record Source(
            @Nullable TlsFiles files,
            @Nullable SSLContext context,
            @Nullable TlsFiles client) {}

    /** The functions with which the names in verified certificates are checked. */
    private record NameRules(
            Function<String, @Nullable String> memberNames, Function<X509Certificate, @Nullable String> check) {}

    private final Source source;
    private final boolean plainText;
    private final NameRules nameRules;

    /** The credentials of the latest transport that uses these settings. */
    private final AtomicReference<@Nullable TlsSetup> latest;

    private PeerTls(Source source, boolean plainText, NameRules nameRules, AtomicReference<@Nullable TlsSetup> latest) {
        this.source = source;
        this.plainText = plainText;
        this.nameRules = nameRules;
        this.latest = latest;
    }

    private static PeerTls of(@Nullable TlsFiles files, @Nullable SSLContext context) {
        return new PeerTls(
                new Source(files, context, null),
                false,
                new NameRules(text -> null, certificate -> null),
                new AtomicReference<>());
    }

    /**
     * Uses PEM files. They are read again when they change: new connections use the new content, and existing ones
     * continue unless their authority was removed. An expiry is logged 30 days ahead.
     *
     * @param certificates the certificate of this node, followed by the intermediate certificates of its chain
     * @param key the private key of this certificate, without a password
     * @param authorities the certificates of the authorities that sign the certificates of the nodes
     */
    public static PeerTls ofFiles(Path certificates, Path key, Path authorities) {
        requireNonNull(authorities, "authorities");
        return of(
                new TlsFiles(
                        requireNonNull(certificates, "certificates"), requireNonNull(key, "key"), authorities, null),
                null);
    }

    /**
     * Uses a context with the certificate of this node and a trust manager. The trust manager must accept only
     * certificates of authorities that sign for the nodes; the names are checked after it.
     */
    public static PeerTls ofContext(SSLContext context) {
        return of(null, requireNonNull(context, "context"));
    }

    /**
     * Encrypts the connections, but verifies no certificate. This protects only against others who read the traffic,
     * not against those who change it or connect to the nodes.
     */
    public static PeerTls withoutAuthentication() {
        return of(null, null);
    }

    /**
     * Rejects the certificates in revocation lists of the authorities, in PEM or DER. The file is read again when it
     * changes.
     *
     * @throws IllegalStateException if the certificates do not come from files
     */
    public PeerTls withRevocations(Path file) {
        TlsFiles files = source.files();
        if (files == null) {
            throw new IllegalStateException(
                    "Revocation lists need ofFiles. With ofContext, the trust manager of the context checks them");
        }
        TlsFiles all =
                new TlsFiles(files.certificates(), files.key(), files.authorities(), requireNonNull(file, "file"));
        return new PeerTls(new Source(all, null, source.client()), plainText, nameRules, latest);
    }

    /**
     * Uses a separate certificate for the connections that this node opens. It must have the same names as any
     * certificate of this node, but may be valid only for clients. The files are read again when they change.
     *
     * <p>With this setting, and only with it, this node also accepts such certificates from other nodes. So use
     * authorities that sign only for nodes, or {@link #withCertificateCheck}.
     *
     * @param certificates the certificate, followed by the intermediate certificates of its chain
     * @param key the private key of this certificate, without a password
     * @throws IllegalStateException if the other certificates do not come from files
     */
    public PeerTls withClientCertificate(Path certificates, Path key) {
        if (source.files() == null) {
            throw new IllegalStateException(
                    "A client certificate needs ofFiles. With ofContext, the key manager of the context chooses it");
        }
        TlsFiles client =
                new TlsFiles(requireNonNull(certificates, "certificates"), requireNonNull(key, "key"), null, null);
        return new PeerTls(new Source(source.files(), null, client), plainText, nameRules, latest);
    }

    /**
     * Sets whether this node also accepts connections without TLS, and connects without TLS to nodes that do not use
     * it. The default is false. Use true only while a running group moves from plain text to TLS: restart each node
     * with TLS and true, then each node with false.
     */
    public PeerTls withPlainText(boolean accepted) {
        return new PeerTls(source, accepted, nameRules, latest);
    }

    /**
     * Sets a function that finds the name of a member in its address text in the membership. The URIs in certificates
     * can then contain this name instead of the identity. It is called by any thread and must be fast.
     *
     * @param names returns null for a member without a name, and "" for one whose name is not known yet
     */
    public PeerTls withMemberNames(Function<String, @Nullable String> names) {
        return new PeerTls(source, plainText, new NameRules(requireNonNull(names, "names"), nameRules.check()), latest);
    }

    /**
     * Sets a further check for the verified certificates of other nodes, on incoming and outgoing connections. It is
     * called by any thread and must be fast.
     *
     * @param check returns the reason to refuse a certificate, or null to accept it
     */
    public PeerTls withCertificateCheck(Function<X509Certificate, @Nullable String> check) {
        return new PeerTls(
                source, plainText, new NameRules(nameRules.memberNames(), requireNonNull(check, "check")), latest);
    }

    /**
     * Returns the time at which a certificate of this node, or one in its chain, expires. Empty before the node is
     * started, and if the certificate does not come from a file.
     */
    public Optional<Instant> earliestExpiry() {
        TlsSetup credentials = latest.get();
        return credentials == null ? Optional.empty() : credentials.expiry();
    }

    /** Returns these settings, or else those for a secret, which needs none of the rules for certificates. */
    static PeerTls orRulesOf(@Nullable PeerTls tls, Protection protection) {
        return tls != null ? tls : withoutAuthentication().withPlainText(protection.acceptsPlainText());
    }

    boolean hasClientCertificate() {
        return source.client() != null;
    }

    boolean verifiesPeers() {
        return source.files() != null || source.context() != null;
    }

    boolean acceptsPlainText() {
        return plainText;
    }

    @Nullable
    String memberName(String addressText) {
        return nameRules.memberNames().apply(addressText);
    }

    @Nullable
    String problemOf(X509Certificate certificate) {
        return nameRules.check().apply(certificate);
    }

    /**
     * Reads the certificates for a transport.
     *
     * @throws IOException if a file cannot be used. The message contains its path, the reason and what to do
     */
    TlsSetup open() throws IOException {
        TlsFiles files = source.files();
        SSLContext context = source.context();
        TlsSetup opened;
        if (files != null) {
            opened = TlsSetup.ofFiles("connections between nodes", files, source.client());
        } else {
            opened = context == null ? TlsSetup.unverified() : TlsSetup.ofContext(context, true);
        }
        latest.set(opened);
        return opened;
    }
}
