package io.jangada.server.auth;

import io.jangada.server.config.AllowedNames;
import io.jangada.transport.tls.CertificateName;
import io.jangada.transport.tls.CertificateText;
import io.jangada.transport.tls.HostNames;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks whether a certificate has one of the allowed names. */
public record NameCheck(AllowedNames allowed) {
    /** Returns the reason to refuse the certificate, or null to accept it. */
    public @Nullable String problemOf(X509Certificate certificate) {
        return allowed.allowsAll() || hasCommonName(certificate) || hasHost(certificate)
                ? null
                : CertificateText.describe(certificate) + " has none of the names in " + allowed.flag()
                        + ". Use another certificate, or add its name";
    }

    private boolean hasCommonName(X509Certificate certificate) {
        String name = CertificateName.inSubject(certificate.getSubjectX500Principal());
        return name != null && allowed.commonNames().contains(name);
    }

    private boolean hasHost(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && allowed.hosts().stream()
                            .anyMatch(host -> names.stream().anyMatch(name -> HostNames.isHost(name, host)));
        } catch (CertificateParsingException e) {
            return false;
        }
    }
}
