package io.jangada.transport.x509;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SignatureException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyedCertificateTest {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final KeyedCertificate AUTHORITY =
            KeyedCertificate.selfSigned(CertificateProfile.authority("Test CA", YEAR));

    private static CertificateProfile peer(String... hosts) {
        return CertificateProfile.tls(
                "n1", List.of(hosts), Set.of(CertificateProfile.Use.SERVER, CertificateProfile.Use.CLIENT), YEAR);
    }

    @Test
    void theJdkAcceptsTheChainOfAnIssuedCertificate() throws Exception {
        X509Certificate issued = AUTHORITY.issue(peer("n1.example.org")).certificate();
        PKIXParameters rules = new PKIXParameters(Set.of(new TrustAnchor(AUTHORITY.certificate(), null)));
        rules.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(issued)), rules);
        assertThat(issued.getVersion()).isEqualTo(3);
        assertThat(issued.getIssuerX500Principal())
                .isEqualTo(AUTHORITY.certificate().getSubjectX500Principal());
        assertThat(issued.getSerialNumber()).isPositive();
    }

    @Test
    void anAuthorityMaySignCertificatesAndAnotherCertificateMayNot() throws Exception {
        X509Certificate authority = AUTHORITY.certificate();
        assertThat(authority.getBasicConstraints()).isEqualTo(Integer.MAX_VALUE);
        assertThat(authority.getKeyUsage())
                .containsExactly(false, false, false, false, false, true, true, false, false);
        assertThat(authority.getExtendedKeyUsage()).isNull();
        authority.verify(authority.getPublicKey());

        X509Certificate issued = AUTHORITY.issue(peer("n1")).certificate();
        assertThat(issued.getBasicConstraints()).isEqualTo(-1);
        assertThat(issued.getKeyUsage()[0]).isTrue();
        assertThat(issued.getKeyUsage()[5]).isFalse();
        assertThat(issued.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThatThrownBy(() -> issued.verify(issued.getPublicKey())).isInstanceOf(SignatureException.class);
    }

    @Test
    void namesAddressesAndUrisAreAlternativeNames() throws Exception {
        X509Certificate issued = AUTHORITY
                .issue(peer("n1.example.org.", "10.0.0.1", "fd00::1").withUris(List.of("jangada:member:n1")))
                .certificate();
        assertThat(issued.getSubjectAlternativeNames())
                .containsExactlyInAnyOrder(
                        List.of(2, "n1.example.org"),
                        List.of(7, "10.0.0.1"),
                        List.of(7, "fd00:0:0:0:0:0:0:1"),
                        List.of(6, "jangada:member:n1"));
    }

    @Test
    void theValidityCanEndAfter2049() {
        Instant start = Instant.parse("2026-01-02T03:04:05Z");
        Instant end = Instant.parse("2051-12-31T23:59:59Z");
        X509Certificate issued =
                AUTHORITY.issue(peer("n1").withValidity(start, end)).certificate();
        assertThat(issued.getNotBefore()).isEqualTo(Date.from(start));
        assertThat(issued.getNotAfter()).isEqualTo(Date.from(end));
    }

    @Test
    void anAuthorityCanHaveAnRsaKey() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair pair = generator.generateKeyPair();
        X509Certificate certificate = new CertificateWriter(pair.getPrivate(), pair.getPublic(), null)
                .write(CertificateProfile.authority("RSA CA", YEAR), pair.getPublic());
        X509Certificate issued = new KeyedCertificate(certificate, pair.getPrivate())
                .issue(peer("n1"))
                .certificate();
        certificate.verify(pair.getPublic());
        issued.verify(pair.getPublic());
    }
}
