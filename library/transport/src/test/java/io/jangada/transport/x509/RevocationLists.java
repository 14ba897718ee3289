package io.jangada.transport.x509;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;

/** Writes revocation lists (RFC 5280, section 5) for tests. */
public final class RevocationLists {
    private RevocationLists() {}

    /** Returns a list in PEM with these certificates of an authority; at least one. */
    public static String pem(KeyedCertificate authority, X509Certificate... revoked) throws GeneralSecurityException {
        CertificateWriter writer = new CertificateWriter(
                authority.key(),
                authority.certificate().getPublicKey(),
                authority.certificate().getSubjectX500Principal());
        Instant now = Instant.now();
        byte[][] entries = Arrays.stream(revoked)
                .map(certificate -> Der.sequence(Der.integer(certificate.getSerialNumber()), Der.time(now)))
                .toArray(byte[][]::new);
        byte[] content = Der.sequence(
                Der.integer(BigInteger.ONE),
                writer.algorithm(),
                authority.certificate().getSubjectX500Principal().getEncoded(),
                Der.time(now),
                Der.time(now.plus(Duration.ofDays(1))),
                Der.sequence(entries));
        return KeyedCertificate.pem("X509 CRL", writer.signed(content));
    }
}
