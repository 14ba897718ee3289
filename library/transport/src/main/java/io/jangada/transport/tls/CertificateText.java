package io.jangada.transport.tls;

import io.jangada.api.internal.SafeText;
import java.security.cert.X509Certificate;

/** Describes certificates in messages. */
public final class CertificateText {
    private static final int MAX_NAME_CHARS = 300;

    private CertificateText() {}

    /** Returns the subject and the serial number of a certificate, by which an operator can find it. */
    public static String describe(X509Certificate certificate) {
        return "certificate " + quoted(certificate.getSubjectX500Principal().getName()) + " (serial number "
                + certificate.getSerialNumber().toString(16) + ")";
    }

    /** Returns a name from a certificate in quotes. Anyone can create a certificate, so the name is escaped. */
    public static String quoted(Object name) {
        return "'" + SafeText.escape(name, MAX_NAME_CHARS) + "'";
    }
}
