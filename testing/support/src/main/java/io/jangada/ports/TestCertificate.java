package io.jangada.ports;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;

/**
 * A certificate (RFC 5280) with its key, for a port with TLS. It needs only the JDK, so that a test with TLS uses no
 * internals of the product. The private methods represent DER values as hexadecimal strings.
 */
public record TestCertificate(X509Certificate certificate, KeyPair keys) {
    private static final HexFormat HEX = HexFormat.of();
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Duration VALIDITY = Duration.ofDays(90);
    private static final String ECDSA_WITH_SHA256 = der("30", der("06", "2a8648ce3d040302"));

    /** Creates an authority that signs itself. */
    public static TestCertificate authority(String name) {
        KeyPair keys = newKeys();
        String mayIssue = extension("551d13", der("30", der("01", "ff")));
        return new TestCertificate(sign(subject(name), keys, name, keys, mayIssue), keys);
    }

    /** Issues a certificate with this common name, for clients and for a server at 127.0.0.1. */
    public TestCertificate issue(String name) {
        return issue(name, der("87", "7f000001"));
    }

    private TestCertificate issue(String name, String alternativeName) {
        KeyPair own = newKeys();
        String issuer = HEX.formatHex(certificate.getSubjectX500Principal().getEncoded());
        return new TestCertificate(sign(issuer, keys, name, own, extension("551d11", der("30", alternativeName))), own);
    }

    /** Issues a certificate for clients, and for a server with this host name. */
    public TestCertificate issueForHost(String host) {
        return issue(host, der("82", hex(host)));
    }

    public String certificatePem() {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public String keyPem() {
        return pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static X509Certificate sign(String issuer, KeyPair signer, String name, KeyPair own, String extension) {
        Instant now = Instant.now();
        String content = der(
                "30",
                der("a0", der("02", "02")),
                der("02", HEX.formatHex(new BigInteger(64, RANDOM).setBit(64).toByteArray())),
                ECDSA_WITH_SHA256,
                issuer,
                der("30", time(now.minus(VALIDITY)), time(now.plus(VALIDITY))),
                subject(name),
                HEX.formatHex(own.getPublic().getEncoded()),
                der("a3", der("30", extension)));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(signer.getPrivate());
            signature.update(HEX.parseHex(content));
            String signed = der("30", content, ECDSA_WITH_SHA256, der("03", "00", HEX.formatHex(signature.sign())));
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(HEX.parseHex(signed)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String subject(String commonName) {
        return der("30", der("31", der("30", der("06", "550403"), der("0c", hex(commonName)))));
    }

    private static String extension(String identifier, String value) {
        return der("30", der("06", identifier), der("04", value));
    }

    private static String time(Instant instant) {
        DateTimeFormatter format = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT);
        return der("17", hex(format.format(instant.atOffset(ZoneOffset.UTC))));
    }

    private static String der(String tag, String... parts) {
        String content = String.join("", parts);
        int length = content.length() / 2;
        String format = length < 128 ? "%02x" : length < 256 ? "81%02x" : "82%04x";
        return tag + format.formatted(length) + content;
    }

    private static String hex(String text) {
        return HEX.formatHex(text.getBytes(US_ASCII));
    }

    private static String pem(String label, byte[] content) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
