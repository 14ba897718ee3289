package io.jangada.cli.certs;

import io.jangada.api.internal.DurableFiles;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A folder with an authority ({@code ca.crt}, {@code ca.key}) and the certificates that it has signed. */
public final class CertificateFolder {
    private static final String AUTHORITY = "ca";
    private static final String CERTIFICATE = ".crt";
    private static final String KEY = ".key";

    private final Path folder;

    public CertificateFolder(Path folder) {
        this.folder = folder;
    }

    /**
     * Creates the authority and returns the path of its certificate.
     *
     * @throws IOException if the folder already has one
     */
    public Path createAuthority(Duration validity) throws IOException {
        Path existing = path(AUTHORITY, KEY);
        if (Files.exists(existing)) {
            throw new IOException(
                    existing + " already exists. Members trust certificates of this authority. Use another"
                            + " folder (--dir), or delete it first");
        }
        Files.createDirectories(folder);
        return write(AUTHORITY, KeyedCertificate.selfSigned(CertificateProfile.authority("Jangada CA", validity)));
    }

    /** Creates the certificate of a member, which no other member can use, and returns its path. */
    public Path createMember(String name, List<String> hosts, Duration validity) throws IOException {
        CertificateProfile profile =
                CertificateProfile.tls(name, checked(hosts), Set.of(Use.SERVER, Use.CLIENT), validity);
        return create(name, profile.withUris(List.of("jangada:member:" + name)));
    }

    /** Creates a certificate that all members with these hosts can use, and returns its path. */
    public Path createShared(String name, List<String> hosts, Duration validity) throws IOException {
        return create(name, CertificateProfile.tls(name, checked(hosts), Set.of(Use.SERVER, Use.CLIENT), validity));
    }

    /** Creates the certificate of a client and returns its path. */
    public Path createClient(String name, List<String> hosts, Duration validity) throws IOException {
        return create(name, CertificateProfile.tls(name, checked(hosts), Set.of(Use.CLIENT), validity));
    }

    private static List<String> checked(List<String> hosts) {
        for (String host : hosts) {
            if (!host.matches("(\\*\\.)?[A-Za-z0-9._-]+|[0-9A-Fa-f:.]+")) {
                throw new IllegalArgumentException(
                        "'" + host + "' is not a host name or IP address like n1.example.org or"
                                + " 10.0.0.1. Write it without http:// and port.");
            }
        }
        return hosts;
    }

    private Path create(String name, CertificateProfile profile) throws IOException {
        if (!name.matches("[A-Za-z0-9._-]{1,64}") || name.equals(AUTHORITY)) {
            throw new IllegalArgumentException(
                    "'" + name + "' cannot be the name of a certificate. Use 1 to 64 letters,"
                            + " digits, '.', '_' or '-', but not 'ca'.");
        }
        if (!Files.exists(path(AUTHORITY, KEY))) {
            throw new IOException(
                    path(AUTHORITY, KEY) + " does not exist. Create it: jangada certs init --dir " + folder);
        }
        TlsCredentials authority =
                TlsCredentials.read(new TlsFiles(path(AUTHORITY, CERTIFICATE), path(AUTHORITY, KEY), null, null));
        return write(name, authority.own().issue(profile));
    }

    private Path write(String name, KeyedCertificate created) throws IOException {
        DurableFiles.replace(path(name, KEY), created.keyPem().getBytes(StandardCharsets.UTF_8));
        return Files.writeString(path(name, CERTIFICATE), created.certificatePem());
    }

    private Path path(String name, String suffix) {
        return folder.resolve(name + suffix);
    }
}
