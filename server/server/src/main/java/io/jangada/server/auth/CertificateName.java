package io.jangada.server.auth;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reads the user name in the certificate of a client: the last common name of its subject, as in etcd. */
final class CertificateName {
    private CertificateName() {}

    /** Returns the name, or null if the client has no certificate or if it contains no name. */
    static @Nullable String of(@Nullable SSLSession session) {
        if (session == null) {
            return null;
        }
        try {
            Certificate[] chain = session.getPeerCertificates();
            if (chain.length == 0 || !(chain[0] instanceof X509Certificate certificate)) {
                return null;
            }
            return inSubject(certificate.getSubjectX500Principal());
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /** Returns null if the last common name is empty, or if it shares its position with another one. */
    static @Nullable String inSubject(X500Principal subject) {
        try {
            Attribute last = null;
            // This is the order in the certificate, which is the reverse of that in the text.
            for (Rdn part : new LdapName(subject.getName()).getRdns()) {
                Attribute names = part.toAttributes().get("CN");
                last = names == null ? last : names;
            }
            return last != null && last.size() == 1 && last.get() instanceof String name && !name.isEmpty()
                    ? name
                    : null;
        } catch (NamingException e) {
            return null;
        }
    }
}
