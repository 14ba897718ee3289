package io.jangada.server.auth;

import io.jangada.kv.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the passwords of recent logins quickly, because programs such as etcdctl log in for each command. It keeps
 * only signatures of the passwords, with a random key that never leaves the memory. Thread-safe.
 */
final class RecentPasswords {
    private static final String MAC = "HmacSHA256";
    private static final int MAX_ENTRIES = 1_000;

    private final Bytes key = SimpleTokens.newKey();
    /** The signatures by the stored hash of the password, so that a change of the password removes its effect. */
    private final Map<String, byte[]> signatures = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns whether a recent login with this password has succeeded, and the stored hash is still the same. */
    boolean contains(String hash, String password) {
        byte[] known = find(hash);
        // Also for an unknown hash, so that the time does not show which users have logged in.
        byte[] signature = sign(password);
        return known != null && MessageDigest.isEqual(known, signature);
    }

    private synchronized byte @Nullable [] find(String hash) {
        return signatures.get(hash);
    }

    /** Adds the password of a login that has succeeded. */
    void add(String hash, String password) {
        byte[] signature = sign(password);
        synchronized (this) {
            signatures.put(hash, signature);
            if (signatures.size() > MAX_ENTRIES) {
                signatures.remove(signatures.keySet().iterator().next());
            }
        }
    }

    private byte[] sign(String password) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(key.array(), MAC));
            return mac.doFinal(password.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + MAC, e);
        }
    }
}
