package io.jangada.transport.x509;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The properties of a new certificate.
 *
 * @param name the common name of its subject
 * @param hosts the host names and IP addresses for which it is valid
 * @param uris the URIs for which it is valid
 * @param uses the ways in which its key may be used
 * @param start the start of its validity, in whole seconds
 * @param end the end of its validity, in whole seconds
 */
public record CertificateProfile(
        String name, List<String> hosts, List<String> uris, Set<Use> uses, Instant start, Instant end) {

    /** A use of the key of a certificate. */
    public enum Use {
        /** Signs other certificates. */
        AUTHORITY,
        /** Authenticates the server of a TLS connection. */
        SERVER,
        /** Authenticates the client of a TLS connection. */
        CLIENT
    }

    /** The time by which clocks of other machines may differ. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    public CertificateProfile {
        hosts = List.copyOf(hosts);
        uris = List.copyOf(uris);
        uses = Set.copyOf(uses);
    }

    /** Returns the profile of an authority that signs certificates from now on. */
    public static CertificateProfile authority(String name, Duration validity) {
        return new CertificateProfile(name, List.of(), List.of(), Set.of(Use.AUTHORITY), fromNow(), until(validity));
    }

    /** Returns the profile of a certificate for TLS connections from now on. */
    public static CertificateProfile tls(String name, List<String> hosts, Set<Use> uses, Duration validity) {
        return new CertificateProfile(name, hosts, List.of(), uses, fromNow(), until(validity));
    }

    private static Instant fromNow() {
        return Instant.now().minus(CLOCK_TOLERANCE);
    }

    private static Instant until(Duration validity) {
        return Instant.now().plus(validity);
    }

    public CertificateProfile withUris(List<String> newUris) {
        return new CertificateProfile(name, hosts, newUris, uses, start, end);
    }

    public CertificateProfile withValidity(Instant newStart, Instant newEnd) {
        return new CertificateProfile(name, hosts, uris, uses, newStart, newEnd);
    }
}
