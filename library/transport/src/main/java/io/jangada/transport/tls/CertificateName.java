package io.jangada.transport.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reads the common name of a certificate. */
public final class CertificateName {
    private CertificateName() {}

    /** Returns the result of {@link #inSubject}, or null if the other side has no certificate. */
    public static @Nullable String of(@Nullable SSLSession session) {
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

    /** Returns the last common name, as etcd does; null if it is empty or shares its position with another one. */
    public static @Nullable String inSubject(X500Principal subject) {
        List<String> names = all(subject);
        return names.isEmpty() || names.get(names.size() - 1).isEmpty() ? null : names.get(names.size() - 1);
    }

    /** Returns the common name; an empty string unless there is exactly one. */
    public static String onlyIn(X500Principal subject) {
        List<String> names = all(subject);
        return names.size() == 1 ? names.get(0) : "";
    }

    private static List<String> all(X500Principal subject) {
        try {
            List<String> all = new ArrayList<>();
            // This is the order in the certificate, which is the reverse of that in the text.
            for (Rdn part : new LdapName(subject.getName()).getRdns()) {
                Attribute names = part.toAttributes().get("CN");
                if (names != null) {
                    all.add(names.size() == 1 && names.get() instanceof String name ? name : "");
                }
            }
            return all;
        } catch (NamingException e) {
            return List.of();
        }
    }
}
