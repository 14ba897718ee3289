package io.jangada.server.auth;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Hashes of passwords: {@code $2a$10$<salt and hash>} for bcrypt, which etcd can check too, or
 * {@code pbkdf2-sha256$200000$<salt>$<hash>}, which has no limit of length.
 */
public final class PasswordHash {
    private static final String ALGORITHM = "pbkdf2-sha256";

    /** Tests can set the property to log in faster. */
    private static final int ROUNDS = Math.max(1_000, Integer.getInteger("jangada.password.rounds", 200_000));

    /** The cost of etcd, 10, at the default rounds. Each step doubles the work. */
    private static final int COST = Math.max(4, 10 + Math.getExponent(ROUNDS / 200_000.0));

    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A hash that no password has, in the format of etcd. */
    public static final String OF_NO_PASSWORD_IN_BCRYPT = "$2a$" + COST / 10 + COST % 10 + "$" + ".".repeat(53);

    /** bcrypt ignores the rest of a longer password. */
    public static final int MAX_BCRYPT_BYTES = 72;

    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(0[4-9]|[12]\\d|3[01])\\$[./A-Za-z0-9]{53}");
    private static final Pattern PBKDF2 =
            Pattern.compile(ALGORITHM + "\\$[1-9]\\d{0,7}\\$[+/A-Za-z0-9]{22}\\$[+/A-Za-z0-9]{43}");

    private PasswordHash() {}

    /** Returns whether this version can check passwords against this text. */
    public static boolean isValid(String hash) {
        return isBcrypt(hash) || PBKDF2.matcher(hash).matches();
    }

    /** Returns whether etcd can check passwords against this text. */
    public static boolean isBcrypt(String hash) {
        return BCRYPT.matcher(hash).matches();
    }

    /** Returns a new hash for etcd. The password has at most {@link #MAX_BCRYPT_BYTES}. */
    public static String bcryptOf(String password) {
        return BCrypt.hashpw(password, BCrypt.gensalt("$2a", COST, RANDOM));
    }

    /** Returns a new hash in which each byte of the password counts. It uses bcrypt if possible. */
    static String of(String password) {
        // bcrypt marks the end with a zero byte. If that does not fit, all longer passwords with this prefix match.
        if (password.getBytes(StandardCharsets.UTF_8).length < MAX_BCRYPT_BYTES && password.indexOf(0) < 0) {
            return bcryptOf(password);
        }
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return text(ROUNDS, salt, compute(password, salt, ROUNDS));
    }

    private static String text(int rounds, byte[] salt, byte[] hash) {
        Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
        return ALGORITHM + "$" + rounds + "$" + base64.encodeToString(salt) + "$" + base64.encodeToString(hash);
    }

    /** Returns a hash that no password has, with the algorithm and the cost of this valid one. */
    static String decoyOf(String hash) {
        String[] parts = hash.split("\\$", -1);
        return isBcrypt(hash)
                ? "$2a$" + parts[2] + "$" + ".".repeat(53)
                : text(Integer.parseInt(parts[1]), new byte[SALT_BYTES], new byte[HASH_BYTES]);
    }

    /** Returns whether the password has this hash. */
    static boolean matches(String password, String hash) {
        if (isBcrypt(hash)) {
            byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
            return BCrypt.checkpw(Arrays.copyOf(bytes, Math.min(bytes.length, MAX_BCRYPT_BYTES)), hash);
        }
        String[] parts = hash.split("\\$", -1);
        if (parts.length != 4 || !parts[0].equals(ALGORITHM)) {
            throw new IllegalStateException("a password was hashed with an algorithm that this version does not have."
                    + " Upgrade this member, or set a new password");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        byte[] computed = compute(password, base64.decode(parts[2]), Integer.parseInt(parts[1]));
        return MessageDigest.isEqual(computed, base64.decode(parts[3]));
    }

    private static byte[] compute(String password, byte[] salt, int rounds) {
        // The dot is part of the format, because the JDK rejects an empty key.
        PBEKeySpec key = new PBEKeySpec(("." + password).toCharArray(), salt, rounds, HASH_BYTES * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(key)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot hash a password with the PBKDF2 of this Java", e);
        }
    }
}
