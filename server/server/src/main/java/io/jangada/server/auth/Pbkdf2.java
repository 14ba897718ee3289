package io.jangada.server.auth;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * PBKDF2 with HMAC-SHA-256 and a result of 32 bytes (RFC 8018, §5.2).
 *
 * <p>The JDK computes the same bytes, but hashes the padded key again in each round. That doubles the work of a server,
 * which has no optimized code just after a start, and costs an attacker nothing (RFC 2104, §4).
 */
final class Pbkdf2 {
    private static final String HASH = "SHA-256";
    private static final int BLOCK_BYTES = 64;

    private Pbkdf2() {}

    /** Returns the key that is derived from a password. */
    static byte[] derive(byte[] password, byte[] salt, int rounds) throws GeneralSecurityException {
        byte[] key =
                password.length > BLOCK_BYTES ? MessageDigest.getInstance(HASH).digest(password) : password;
        MessageDigest inner = afterKey(key, 0x36);
        MessageDigest outer = afterKey(key, 0x5c);
        // The salt is followed by the number of the only block, 1.
        byte[] message = Arrays.copyOf(salt, salt.length + Integer.BYTES);
        message[message.length - 1] = 1;
        byte[] sum = new byte[outer.getDigestLength()];
        for (int round = 0; round < rounds; round++) {
            message = copyOf(outer).digest(copyOf(inner).digest(message));
            for (int i = 0; i < sum.length; i++) {
                sum[i] ^= message[i];
            }
        }
        return sum;
    }

    private static MessageDigest afterKey(byte[] key, int pad) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance(HASH);
        for (byte next : Arrays.copyOf(key, BLOCK_BYTES)) {
            digest.update((byte) (next ^ pad));
        }
        return digest;
    }

    private static MessageDigest copyOf(MessageDigest digest) throws GeneralSecurityException {
        try {
            return (MessageDigest) digest.clone();
        } catch (CloneNotSupportedException e) {
            throw new GeneralSecurityException("the provider of " + HASH + " cannot copy its state", e);
        }
    }
}
