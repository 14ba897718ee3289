package io.jangada.transport.tls;

import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** TLS files in a folder of a test. */
public final class TlsFolder {
    private final Path folder;

    public TlsFolder(Path folder) {
        this.folder = folder;
    }

    public static KeyedCertificate authority(String name) {
        return KeyedCertificate.selfSigned(CertificateProfile.authority(name, Duration.ofDays(365)));
    }

    /** Returns the profile of a peer's certificate for these hosts. */
    public static CertificateProfile peer(String name, String... hosts) {
        return CertificateProfile.tls(name, List.of(hosts), Set.of(Use.SERVER, Use.CLIENT), Duration.ofDays(365));
    }

    public Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    /** Writes a certificate, its key and the accepted authorities. */
    public TlsFiles write(KeyedCertificate own, KeyedCertificate... authorities) throws IOException {
        StringBuilder trusted = new StringBuilder();
        for (KeyedCertificate authority : authorities) {
            trusted.append(authority.certificatePem());
        }
        return new TlsFiles(
                write("own.crt", own.certificatePem()),
                write("own.key", own.keyPem()),
                write("ca.crt", trusted.toString()),
                null);
    }
}
