package io.jangada.server.auth;

import io.jangada.kv.model.Bytes;
import io.jangada.server.net.ClientBudget;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Recognizes the passwords of recent logins quickly, because programs such as etcdctl log in for each command. It keeps
 * only signatures of the passwords, with a random key that never leaves the memory. Thread-safe.
 */
final class RecentPasswords {
    private static final String MAC = "HmacSHA256";
    private static final int MAX_ENTRIES = 1_000;

    /** The signature, the stored hash, and the entry and slot of the map. */
    private static final long ENTRY_BYTES = 240;

    private final Bytes key = SimpleTokens.newKey();
    /** The signatures by the stored hash of the password, so that a change of the password removes its effect. */
    private final ChargedCache<String, byte[]> signatures;

    RecentPasswords(ClientBudget budget) {
        this.signatures = new ChargedCache<>(budget, MAX_ENTRIES, signature -> ENTRY_BYTES);
    }

    /** Returns whether a recent login with this password has succeeded, and the stored hash is still the same. */
    boolean contains(String hash, String password) {
        byte[] known = signatures.get(hash);
        // Also for an unknown hash, so that the time does not show which users have logged in.
        byte[] signature = sign(password);
        return known != null && MessageDigest.isEqual(known, signature);
    }

    /** Adds the password of a login that has succeeded. */
    void add(String hash, String password) {
        signatures.put(hash, sign(password));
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
