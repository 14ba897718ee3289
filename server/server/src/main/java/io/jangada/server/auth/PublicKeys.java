package io.jangada.server.auth;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import java.security.spec.RSAPublicKeySpec;
import javax.crypto.KeyAgreement;

/** Derives a public key from a private one. The JDK has no method for that, but does all work on the secret here. */
final class PublicKeys {
    private PublicKeys() {}

    static PublicKey of(Key key) throws GeneralSecurityException {
        if (key instanceof RSAPrivateCrtKey rsa) {
            return KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
        } else if (key instanceof ECPrivateKey ec) {
            return ofCurve(ec);
        } else if (key instanceof EdECPrivateKey edwards) {
            // The private key is the random input of the generator (RFC 8032, §5.1.5).
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EdDSA");
            generator.initialize(edwards.getParams(), new SecureRandom() {
                private static final long serialVersionUID = 1L;

                @Override
                public void nextBytes(byte[] target) {
                    System.arraycopy(edwards.getBytes().orElseThrow(), 0, target, 0, target.length);
                }
            });
            return generator.generateKeyPair().getPublic();
        }
        throw new InvalidKeyException(key.getAlgorithm());
    }

    /** A key agreement with the generator gives x. A signature selects one of the two points with this x. */
    private static PublicKey ofCurve(ECPrivateKey key) throws GeneralSecurityException {
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(key);
        agreement.doPhase(at(key.getParams().getGenerator(), key), true);
        BigInteger x = new BigInteger(1, agreement.generateSecret());
        EllipticCurve curve = key.getParams().getCurve();
        BigInteger p = ((ECFieldFp) curve.getField()).getP();
        // For the curves of RFC 7518, p mod 4 is 3, so the power (p + 1) / 4 is a square root.
        BigInteger square = x.pow(3).add(curve.getA().multiply(x)).add(curve.getB());
        BigInteger y = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p);
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(at(new ECPoint(x, y), key));
        return at(new ECPoint(x, signature.verify(signed) ? y : p.subtract(y)), key);
    }

    private static PublicKey at(ECPoint point, ECPrivateKey key) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(point, key.getParams()));
    }
}
