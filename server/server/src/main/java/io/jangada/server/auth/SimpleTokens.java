package io.jangada.server.auth;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.server.net.ClientBudget;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Tokens that need no configuration. A token contains its user and is signed with a key that is part of the replicated
 * state, so each member can check it.
 *
 * <p>As in etcd, a token expires after it was not used for some time. A token is valid for half of that time more, so
 * that the member that a client uses does not have to extend it for the whole cluster at each use.
 */
final class SimpleTokens implements Tokens {
    private static final String MAC = "HmacSHA256";
    private static final int KEY_BYTES = 32;
    private static final int ID_BYTES = 12;
    private static final int MAC_BYTES = 32;
    /** The ID, the time of issue in seconds, and the revision, before the name of the user. */
    private static final int HEADER_BYTES = ID_BYTES + 2 * Long.BYTES;

    private static final int MAX_EXTENSIONS = 10_000;

    /** The extended tokens in the heap of each member. At this number, tokens expire although they are in use. */
    private static final int MAX_EXTENDED = 100_000;

    /** The memory of an ID in the set of used tokens. */
    private static final long USED_BYTES = 96;

    private final long ttlSeconds;
    private final long validSeconds;
    private final InstantSource clock;
    private final ClientBudget budget;
    private final Random random;
    private final Set<Bytes> used = ConcurrentHashMap.newKeySet();

    SimpleTokens(Duration ttl, InstantSource clock, Random random, ClientBudget budget) {
        this.ttlSeconds = ttl.toSeconds();
        this.validSeconds = ttlSeconds + Math.max(1, ttlSeconds / 2);
        this.clock = clock;
        this.random = random;
        this.budget = budget;
    }

    /** Returns a new random key. */
    static Bytes newKey() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return Bytes.wrap(key);
    }

    /** A cluster that was restored from a backup has no key. */
    @Override
    public Optional<AuthRequest> preparation(AuthState state) {
        return state.settings().tokenKey().isEmpty()
                ? Optional.of(new AuthRequest.SetTokenKey(newKey()))
                : Optional.empty();
    }

    @Override
    public String issue(TokenClaims claims, AuthState state) {
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        byte[] name = claims.user().getBytes(StandardCharsets.UTF_8);
        byte[] content = ByteBuffer.allocate(HEADER_BYTES + name.length)
                .put(id)
                .putLong(now())
                .putLong(claims.revision())
                .put(name)
                .array();
        byte[] signature = sign(content, content.length, state.settings().tokenKey());
        byte[] token = ByteBuffer.allocate(content.length + MAC_BYTES)
                .put(content)
                .put(signature)
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    @Override
    public @Nullable TokenClaims check(String token, AuthState state, Duration age) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException e) {
            return null;
        }
        int length = bytes.length - MAC_BYTES;
        Bytes key = state.settings().tokenKey();
        if (length <= HEADER_BYTES || key.isEmpty()) {
            return null;
        }
        ByteBuffer content = ByteBuffer.wrap(bytes, 0, length);
        byte[] signature = new byte[MAC_BYTES];
        System.arraycopy(bytes, length, signature, 0, MAC_BYTES);
        if (!MessageDigest.isEqual(sign(bytes, length, key), signature)) {
            return null;
        }
        byte[] id = new byte[ID_BYTES];
        content.get(id);
        if (!isValid(Bytes.wrap(id), content.getLong(), state, age)) {
            return null;
        }
        long revision = content.getLong();
        return new TokenClaims(StandardCharsets.UTF_8.decode(content).toString(), revision);
    }

    private boolean isValid(Bytes id, long issuedAt, AuthState state, Duration age) {
        long expiresAt = Math.max(issuedAt + validSeconds, state.tokens().getOrDefault(id, 0L));
        long left = expiresAt - now();
        if (left <= 0) {
            // A request that has waited for long must not extend a token that has expired meanwhile.
            return clock.instant().minus(age).getEpochSecond() < expiresAt;
        }
        // Only an extension removes expired tokens, so one is always possible.
        int free = Math.max(1, MAX_EXTENDED - state.tokens().size());
        if (left <= ttlSeconds
                && used.size() < Math.min(free, MAX_EXTENSIONS)
                && !state.endedTokens().containsKey(id)
                && used.add(id)) {
            budget.addShared(USED_BYTES);
        }
        return true;
    }

    @Override
    public Bytes idOf(String token) {
        return Bytes.wrap(Arrays.copyOf(Base64.getUrlDecoder().decode(token), ID_BYTES));
    }

    /** Another member can still extend the token until it has applied the change. */
    @Override
    public AuthRequest.EndToken end(String token, String user) {
        return new AuthRequest.EndToken(user, idOf(token), now() + 2 * validSeconds, now());
    }

    @Override
    public Optional<AuthRequest> extension() {
        if (used.isEmpty()) {
            return Optional.empty();
        }
        List<Bytes> ids = new ArrayList<>(used);
        ids.removeIf(id -> !used.remove(id));
        budget.addShared(-USED_BYTES * ids.size());
        return Optional.of(new AuthRequest.ExtendTokens(ids, now() + validSeconds, now()));
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    private static byte[] sign(byte[] content, int length, Bytes key) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(key.array(), MAC));
            mac.update(content, 0, length);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + MAC, e);
        }
    }
}
