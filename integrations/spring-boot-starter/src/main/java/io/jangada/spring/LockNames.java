package io.jangada.spring;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Maps the keys of frameworks, which have any length, to names of the coordination. */
final class LockNames {
    private static final int NAME_CHARS = 200;

    private LockNames() {}

    /** Returns the key if it is a valid name, and otherwise its start and its hash. All releases must agree on it. */
    static String of(String key) {
        if (!key.isEmpty() && key.length() <= NAME_CHARS) {
            return key;
        }
        // UTF-8 would replace unpaired surrogates.
        ByteBuffer chars = ByteBuffer.allocate(2 * key.length());
        chars.asCharBuffer().put(key);
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(chars.array());
            return key.substring(0, Math.min(key.length(), NAME_CHARS / 2)) + "#"
                    + HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
