package io.jangada.server.auth;

import io.jangada.transport.tls.CertificateName;
import java.security.cert.X509Certificate;

/** Gives the fuzz tests access to the parser of user names in certificates. */
public final class CredentialParsers {
    private CredentialParsers() {}

    public static boolean namesUser(X509Certificate certificate) {
        return CertificateName.inSubject(certificate.getSubjectX500Principal()) != null;
    }
}
