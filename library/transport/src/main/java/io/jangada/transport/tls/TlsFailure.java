package io.jangada.transport.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Set;

/**
 * The reason why a connection with TLS has failed.
 *
 * @param kind the kind of failure
 * @param detail the name of the alert from the other side, or the message of the exception
 */
public record TlsFailure(Kind kind, String detail) {
    /** Begins the message of an exception of Java for an alert. Some versions put the name of the alert before it. */
    private static final String ALERT = "Received fatal alert: ";

    /** The alerts for parameters that only one side knows or permits. */
    private static final Set<String> NOTHING_IN_COMMON =
            Set.of("handshake_failure", "insufficient_security", "protocol_version");

    /** The kinds of failures. */
    public enum Kind {
        /** This side does not accept the certificate of the other side. */
        CERTIFICATE,
        /** The other side does not use TLS. */
        PLAIN_TEXT,
        /** The other side does not accept the certificate of this side, or this side has sent none. */
        OWN_CERTIFICATE,
        /** The two sides have no version of TLS or cipher suite in common. */
        PARAMETERS,
        /** Another failure, such as a lost connection. */
        OTHER
    }

    /** Finds the reason in an exception and its causes. */
    public static TlsFailure of(Throwable failure) {
        Throwable last = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            last = cause;
            String text = String.valueOf(cause.getMessage());
            int alert = text.indexOf(ALERT);
            if (cause instanceof CertificateException) {
                return new TlsFailure(Kind.CERTIFICATE, text);
            }
            if (cause instanceof NotSslRecordException) {
                return new TlsFailure(Kind.PLAIN_TEXT, text);
            }
            if (alert >= 0) {
                return ofAlert(text.substring(alert + ALERT.length()).toLowerCase(Locale.ROOT));
            }
        }
        String text = last.getMessage();
        return new TlsFailure(
                Kind.OTHER, text == null || text.isBlank() ? last.getClass().getSimpleName() : text);
    }

    private static TlsFailure ofAlert(String name) {
        if (name.contains("certificate") || name.equals("unknown_ca")) {
            return new TlsFailure(Kind.OWN_CERTIFICATE, name);
        }
        return NOTHING_IN_COMMON.contains(name)
                ? new TlsFailure(Kind.PARAMETERS, name)
                : new TlsFailure(Kind.OTHER, "it has ended the connection with the TLS alert " + name);
    }

    /**
     * Returns a sentence about the other side, which is "it".
     *
     * @param self this side, such as "this node"
     */
    public String explain(String self) {
        return switch (kind) {
            case CERTIFICATE -> "its certificate is not accepted: " + detail;
            case PLAIN_TEXT -> "it does not use TLS";
            case OWN_CERTIFICATE -> "it needs a valid certificate of " + self + " (" + detail + ")";
            case PARAMETERS -> "it has no version of TLS or cipher suite in common with " + self + " (" + detail + ")";
            case OTHER -> detail;
        };
    }
}
