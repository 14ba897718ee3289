package io.jangada.transport.x509;

import io.jangada.transport.x509.CertificateProfile.Use;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** A certificate with its private key. */
public record KeyedCertificate(X509Certificate certificate, PrivateKey key) {
    private static final int LINE_LENGTH = 64;

    /** Creates a certificate with a new key (EC, P-256) that signs itself. */
    public static KeyedCertificate selfSigned(CertificateProfile profile) {
        try {
            KeyPair pair = newKey();
            return new KeyedCertificate(
                    new CertificateWriter(pair.getPrivate(), pair.getPublic(), null).write(profile, pair.getPublic()),
                    pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw missingAlgorithm(e);
        }
    }

    /** Creates a certificate with a new key (EC, P-256) that this one signs. */
    public KeyedCertificate issue(CertificateProfile profile) {
        try {
            KeyPair pair = newKey();
            CertificateWriter writer =
                    new CertificateWriter(key, certificate.getPublicKey(), certificate.getSubjectX500Principal());
            return new KeyedCertificate(writer.write(profile, pair.getPublic()), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw missingAlgorithm(e);
        }
    }

    /** Returns a certificate for clients and servers that names no host, and is valid whatever the clocks show. */
    public static X509Certificate certify(PublicKey key, KeyPair signer) throws GeneralSecurityException {
        Set<Use> uses = Set.of(Use.SERVER, Use.CLIENT);
        // This end means "no expiration date" (RFC 5280, §4.1.2.5).
        Instant end = Instant.parse("9999-12-31T23:59:59Z");
        return new CertificateWriter(signer.getPrivate(), signer.getPublic(), null)
                .write(new CertificateProfile("jangada", List.of(), List.of(), uses, Instant.EPOCH, end), key);
    }

    private static KeyPair newKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static IllegalStateException missingAlgorithm(GeneralSecurityException cause) {
        return new IllegalStateException("this Java platform cannot sign with P-256 and SHA-256", cause);
    }

    /** Returns the certificate in PEM. */
    public String certificatePem() {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a certificate was created, but cannot be encoded", e);
        }
    }

    /** Returns the private key in PEM (PKCS#8). */
    public String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    static String pem(String label, byte[] content) {
        String body = Base64.getMimeEncoder(LINE_LENGTH, "\n".getBytes(StandardCharsets.US_ASCII))
                .encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
