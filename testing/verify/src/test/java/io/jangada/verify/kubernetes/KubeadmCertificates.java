package io.jangada.verify.kubernetes;

import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The certificates of a control plane on the loopback address, with the names and uses that kubeadm gives them. */
final class KubeadmCertificates {
    static final String AUTHORITY = "ca";
    static final String API_SERVER = "apiserver";
    static final String STORE_CLIENT = "apiserver-etcd-client";

    private static final Duration VALIDITY = Duration.ofDays(365);
    private static final List<String> HOSTS = List.of("localhost", "127.0.0.1");

    private final KeyedCertificate authority =
            KeyedCertificate.selfSigned(CertificateProfile.authority("etcd-ca", VALIDITY));
    private final Path folder;

    KubeadmCertificates(Path folder) {
        this.folder = folder;
        write(AUTHORITY, authority);
        issue(API_SERVER, "kube-apiserver", HOSTS, Set.of(Use.SERVER));
        issue(STORE_CLIENT, "kube-apiserver-etcd-client", List.of(), Set.of(Use.CLIENT));
    }

    /** Creates new certificates {@code NAME-server} and {@code NAME-peer} for a member of the store. */
    void issueForMember(String name) {
        issue(name + "-server", name, HOSTS, Set.of(Use.SERVER, Use.CLIENT));
        issue(name + "-peer", name, HOSTS, Set.of(Use.SERVER, Use.CLIENT));
    }

    Path certificate(String name) {
        return folder.resolve(name + ".crt");
    }

    Path key(String name) {
        return folder.resolve(name + ".key");
    }

    /** Returns a context for clients that trust the authority. */
    SSLContext trust() throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry(AUTHORITY, authority.certificate());
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, factory.getTrustManagers(), null);
        return context;
    }

    private void issue(String file, String commonName, List<String> hosts, Set<Use> uses) {
        write(file, authority.issue(CertificateProfile.tls(commonName, hosts, uses, VALIDITY)));
    }

    private void write(String name, KeyedCertificate keyed) {
        try {
            Files.writeString(certificate(name), keyed.certificatePem());
            Files.writeString(key(name), keyed.keyPem());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
