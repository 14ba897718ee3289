package io.jangada.transport.x509;

import io.jangada.transport.address.HostAndPort;
import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Writes and signs certificates (X.509 v3, RFC 5280) of one issuer. */
final class CertificateWriter {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SERIAL_BITS = 120;

    /** Key usage bits, the first of which is the highest. */
    private static final int DIGITAL_SIGNATURE = 0x80;

    private static final int SIGN_CERTIFICATES_AND_LISTS = 0x06;

    private static final int DNS_NAME = 2;
    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    private final PrivateKey issuerKey;
    private final PublicKey issuerPublicKey;
    private final @Nullable X500Principal issuer;

    /**
     * Creates a writer.
     *
     * @param issuer the subject of the issuer's certificate; null for certificates that sign themselves
     */
    CertificateWriter(PrivateKey issuerKey, PublicKey issuerPublicKey, @Nullable X500Principal issuer) {
        this.issuerKey = issuerKey;
        this.issuerPublicKey = issuerPublicKey;
        this.issuer = issuer;
    }

    X509Certificate write(CertificateProfile profile, PublicKey key) throws GeneralSecurityException {
        byte[] subject = Der.sequence(Der.set(Der.sequence(Der.identifier("2.5.4.3"), Der.text(profile.name()))));
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS);
        byte[] content = Der.sequence(
                Der.explicitField(0, Der.integer(BigInteger.TWO)),
                Der.integer(serial),
                algorithm(),
                issuer == null ? subject : issuer.getEncoded(),
                Der.sequence(Der.time(profile.start()), Der.time(profile.end())),
                subject,
                key.getEncoded(),
                Der.explicitField(3, extensions(profile, key)));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed(content)));
    }

    /** Returns the content with its signature, as in certificates and revocation lists. */
    byte[] signed(byte[] content) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (issuerKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EdDSA" -> "Ed25519";
                    default -> "SHA256withECDSA";
                });
        signature.initSign(issuerKey);
        signature.update(content);
        return Der.sequence(content, algorithm(), Der.bitString(signature.sign()));
    }

    /** Returns the algorithm of the signature. */
    byte[] algorithm() {
        return switch (issuerKey.getAlgorithm()) {
            case "RSA" -> Der.sequence(Der.identifier("1.2.840.113549.1.1.11"), Der.nothing());
            case "EdDSA" -> Der.sequence(Der.identifier("1.3.101.112"));
            default -> Der.sequence(Der.identifier("1.2.840.10045.4.3.2"));
        };
    }

    private byte[] extensions(CertificateProfile profile, PublicKey key) throws GeneralSecurityException {
        Set<CertificateProfile.Use> uses = profile.uses();
        boolean authority = uses.contains(CertificateProfile.Use.AUTHORITY);
        List<byte[]> extensions = new ArrayList<>();
        extensions.add(extension("2.5.29.19", true, authority ? Der.sequence(Der.bool(true)) : Der.sequence()));
        extensions.add(
                extension("2.5.29.15", true, Der.bits(authority ? SIGN_CERTIFICATES_AND_LISTS : DIGITAL_SIGNATURE)));
        extensions.add(extension("2.5.29.14", false, Der.octetString(hash(key))));
        extensions.add(extension("2.5.29.35", false, Der.sequence(Der.field(0, hash(issuerPublicKey)))));
        List<byte[]> purposes = new ArrayList<>();
        if (uses.contains(CertificateProfile.Use.SERVER)) {
            purposes.add(Der.identifier("1.3.6.1.5.5.7.3.1"));
        }
        if (uses.contains(CertificateProfile.Use.CLIENT)) {
            purposes.add(Der.identifier("1.3.6.1.5.5.7.3.2"));
        }
        if (!purposes.isEmpty()) {
            extensions.add(extension("2.5.29.37", false, Der.sequence(purposes.toArray(byte[][]::new))));
        }
        List<byte[]> names = new ArrayList<>();
        profile.hosts().forEach(host -> names.add(hostName(host)));
        profile.uris().forEach(uri -> names.add(Der.field(URI, uri.getBytes(StandardCharsets.US_ASCII))));
        if (!names.isEmpty()) {
            extensions.add(extension("2.5.29.17", false, Der.sequence(names.toArray(byte[][]::new))));
        }
        return Der.sequence(extensions.toArray(byte[][]::new));
    }

    private static byte[] extension(String identifier, boolean critical, byte[] value) {
        return critical
                ? Der.sequence(Der.identifier(identifier), Der.bool(true), Der.octetString(value))
                : Der.sequence(Der.identifier(identifier), Der.octetString(value));
    }

    private static byte[] hostName(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? Der.field(DNS_NAME, HostAndPort.withoutFinalDot(host).getBytes(StandardCharsets.US_ASCII))
                : Der.field(IP_ADDRESS, address);
    }

    /** Returns the identifier of a key, by which programs find the certificate of its issuer. */
    private static byte[] hash(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 20);
    }
}
