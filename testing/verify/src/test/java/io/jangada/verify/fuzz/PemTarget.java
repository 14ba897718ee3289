package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.server.auth.CredentialParsers;
import io.jangada.transport.tls.PemFile;
import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.Der;
import io.jangada.transport.x509.KeyedCertificate;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/**
 * PEM files with certificates, keys and revocation lists, and the DER in them. Each piece is the content of one block,
 * because changes to Base64 would rarely leave valid DER.
 */
final class PemTarget implements FuzzTarget {
    /** The kind of a piece is a position in this list. The first kind is text without a block around it. */
    private static final List<String> LABELS = List.of(
            "",
            "CERTIFICATE",
            "PRIVATE KEY",
            "EC PRIVATE KEY",
            "RSA PRIVATE KEY",
            "PUBLIC KEY",
            "RSA PUBLIC KEY",
            "X509 CRL");

    private static final byte[] P256 = Der.identifier("1.2.840.10045.3.1.7");

    private final TemporaryFolder folder = new TemporaryFolder();

    @Override
    public List<byte[]> startInputs() throws GeneralSecurityException, IOException {
        KeyedCertificate own = KeyedCertificate.selfSigned(CertificateProfile.tls(
                "a", List.of("a.invalid", "127.0.0.1"), Set.of(CertificateProfile.Use.SERVER), Duration.ofDays(1)));
        Piece certificate = block("CERTIFICATE", own.certificate().getEncoded());
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(512);
        KeyPair rsa = generator.generateKeyPair();
        RSAPublicKey rsaPublic = (RSAPublicKey) rsa.getPublic();
        byte[] pkcs8 = rsa.getPrivate().getEncoded();
        return List.of(
                Pieces.join(block("", (own.certificatePem() + own.keyPem()).getBytes(UTF_8))),
                Pieces.join(certificate, block("PRIVATE KEY", own.key().getEncoded()), revocation(own.certificate())),
                Pieces.join(block("EC PRIVATE KEY", sec1((ECPrivateKey) own.key()))),
                // PKCS#8 has a header of 26 bytes before the key in the format of PKCS#1.
                Pieces.join(block("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, 26, pkcs8.length))),
                Pieces.join(block("PUBLIC KEY", own.certificate().getPublicKey().getEncoded())),
                Pieces.join(block(
                        "RSA PUBLIC KEY",
                        Der.sequence(
                                Der.integer(rsaPublic.getModulus()), Der.integer(rsaPublic.getPublicExponent())))));
    }

    static Piece block(String label, byte[] content) {
        return Pieces.piece(LABELS.indexOf(label), content);
    }

    /** Returns the key in the format of RFC 5915. */
    private static byte[] sec1(ECPrivateKey key) {
        byte[] curve = ByteBuffer.allocate(2 + P256.length)
                .put((byte) 0xa0)
                .put((byte) P256.length)
                .put(P256)
                .array();
        return Der.sequence(
                Der.integer(BigInteger.ONE), Der.octetString(key.getS().toByteArray()), curve);
    }

    /** Returns a revocation list of RFC 5280. Its signature is not checked. */
    private static Piece revocation(X509Certificate revoked) {
        byte[] algorithm = Der.sequence(Der.identifier(revoked.getSigAlgOID()));
        byte[] time = "\u0017\r260101000000Z".getBytes(UTF_8);
        byte[] entries = Der.sequence(Der.sequence(Der.integer(revoked.getSerialNumber()), time));
        byte[] issuer = revoked.getIssuerX500Principal().getEncoded();
        byte[] list = Der.sequence(Der.integer(BigInteger.ONE), algorithm, issuer, time, time, entries);
        return block("X509 CRL", Der.sequence(list, algorithm, Der.bitString(new byte[8])));
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        StringBuilder text = new StringBuilder();
        for (Piece piece : Pieces.split(input)) {
            String label = LABELS.get(piece.kind() % LABELS.size());
            text.append(
                    label.isEmpty()
                            ? new String(piece.bytes(), ISO_8859_1)
                            : "-----BEGIN " + label + "-----\n"
                                    + Base64.getMimeEncoder().encodeToString(piece.bytes()) + "\n-----END " + label
                                    + "-----\n");
        }
        Path path = folder.path().resolve("all.pem");
        PemFile file = new PemFile(path, text.toString().getBytes(ISO_8859_1));
        boolean publicKey = Rejection.passes(IOException.class, file::publicKey);
        boolean privateKey = Rejection.passes(IOException.class, file::privateKey);
        boolean certificates =
                Rejection.passes(IOException.class, () -> file.certificates().forEach(CredentialParsers::namesUser));
        if (!privateKey || !certificates) {
            return publicKey || privateKey;
        }
        Files.write(path, file.bytes());
        TlsFiles files = new TlsFiles(path, path, path, text.indexOf("X509 CRL") < 0 ? null : path);
        return Rejection.passes(IOException.class, () -> {
            TlsCredentials credentials = TlsCredentials.read(files);
            credentials.earliestExpiry();
            credentials.isRevoked(credentials.chain().get(0));
        });
    }

    /** Signatures create much garbage. */
    @Override
    public long fixedBytes() {
        return 8 << 20;
    }

    @Override
    public void close() {
        folder.close();
    }
}
