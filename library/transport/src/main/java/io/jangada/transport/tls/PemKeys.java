package io.jangada.transport.tls;

import io.jangada.transport.x509.Der;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;

/** Decodes keys. The JDK reads only PKCS#8 and X.509, so the older formats are converted to these. */
final class PemKeys {
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");
    private static final String RSA = "1.2.840.113549.1.1.1";
    private static final byte[] VERSION = Der.integer(BigInteger.ZERO);

    private PemKeys() {}

    /** Returns the first private key in a file. */
    static PrivateKey privateKey(PemFile file) throws IOException {
        for (PemFile.Block block : file.blocks()) {
            byte[] encoded = switch (block.label()) {
                case "PRIVATE KEY" -> block.content();
                case "RSA PRIVATE KEY" -> converted(RSA, Der.nothing(), block.content());
                case "EC PRIVATE KEY" ->
                    converted("1.2.840.10045.2.1", curveOf(file, block.content()), block.content());
                case "ENCRYPTED PRIVATE KEY" -> throw file.passwordProblem();
                default -> null; // Such as a certificate in the same file.
            };
            if (encoded != null) {
                return decode(file, "private", factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(encoded)));
            }
        }
        throw file.problem("it contains no private key. It must have a block '-----BEGIN PRIVATE KEY-----'");
    }

    /** Returns the first public key in a file. It can be that of a certificate. */
    static PublicKey publicKey(PemFile file) throws IOException {
        for (PemFile.Block block : file.blocks()) {
            if (block.label().equals("CERTIFICATE")) {
                return file.certificates().get(0).getPublicKey();
            }
            byte[] encoded = switch (block.label()) {
                case "PUBLIC KEY" -> block.content();
                case "RSA PUBLIC KEY" ->
                    Der.sequence(Der.sequence(Der.identifier(RSA), Der.nothing()), Der.bitString(block.content()));
                default -> null;
            };
            if (encoded != null) {
                return decode(file, "public", factory -> factory.generatePublic(new X509EncodedKeySpec(encoded)));
            }
        }
        throw file.problem("it contains no public key. It must have a block '-----BEGIN PUBLIC KEY-----'");
    }

    private static byte[] converted(String algorithm, byte[] parameters, byte[] key) {
        return Der.sequence(VERSION, Der.sequence(Der.identifier(algorithm), parameters), Der.octetString(key));
    }

    /** Returns the encoded curve of a key in the format of RFC 5915, in which it is the field 0. */
    private static byte[] curveOf(PemFile file, byte[] key) throws IOException {
        try {
            byte[] fields = Der.findSequence(key);
            byte[] curve = fields == null ? null : Der.findField(fields, 0);
            if (curve != null) {
                return curve;
            }
        } catch (IOException e) {
            throw file.problem("its private key is damaged: " + e.getMessage(), e);
        }
        throw file.problem("its private key does not name its curve. Convert it: openssl pkey -in FILE -out NEW-FILE");
    }

    private interface Decoder<K> {
        K decode(KeyFactory factory) throws GeneralSecurityException;
    }

    private static <K> K decode(PemFile file, String kind, Decoder<K> decoder) throws IOException {
        IOException problem = file.problem(
                "its " + kind + " key is damaged, or its type is none of " + ALGORITHMS + ". Create it again");
        for (String algorithm : ALGORITHMS) {
            try {
                return decoder.decode(KeyFactory.getInstance(algorithm));
            } catch (GeneralSecurityException | RuntimeException e) {
                // The parsers of the JDK throw unchecked exceptions for some damaged input.
                problem.addSuppressed(e);
            }
        }
        throw problem;
    }

    /** Returns whether both keys belong together. */
    static boolean match(PrivateKey privateKey, PublicKey publicKey) {
        String algorithm = switch (privateKey.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> privateKey.getAlgorithm();
        };
        byte[] sample = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance(algorithm);
            if (algorithm.equals("RSASSA-PSS")) {
                signature.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
            }
            signature.initSign(privateKey);
            signature.update(sample);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(sample);
            return signature.verify(signed);
        } catch (GeneralSecurityException | RuntimeException e) {
            return false; // The keys have different types or sizes, or contain invalid numbers.
        }
    }
}
