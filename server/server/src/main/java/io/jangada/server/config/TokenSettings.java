package io.jangada.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tokens with which users identify after they have sent their password.
 *
 * @param ttl the time after which a token expires: without use for simple tokens, in any case for JSON Web Tokens
 * @param jwt the keys of JSON Web Tokens; null for simple tokens
 */
public record TokenSettings(Duration ttl, @Nullable Jwt jwt) {
    /** The options of JSON Web Tokens. */
    public static final Set<String> KEYS = Set.of("sign-method", "pub-key", "priv-key", "ttl");

    private static final String FORM =
            "it must be 'simple', or have the form jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m";
    private static final Duration DEFAULT_JWT_TTL = Duration.ofMinutes(5);

    /**
     * The keys of JSON Web Tokens.
     *
     * @param signMethod the name of the algorithm, such as {@code RS256}
     * @param publicKey the file with the key that checks tokens; null if the private key contains it
     * @param privateKey the file with the key that signs tokens; null if this server only checks them
     */
    public record Jwt(
            String signMethod,
            @Nullable Path publicKey,
            @Nullable Path privateKey) {}

    /** Returns the settings for simple tokens. */
    public static TokenSettings simple(Duration ttl) {
        return new TokenSettings(ttl, null);
    }

    /**
     * Parses the setting {@code auth-token} in the format of etcd.
     *
     * @param simpleTtl the time after which unused simple tokens expire
     * @throws IllegalArgumentException if it is invalid; the message says why
     */
    static TokenSettings parse(String text, Duration simpleTtl) {
        if (text.equals("simple")) {
            return simple(simpleTtl);
        }
        String[] parts = text.split(",", -1);
        if (!parts[0].equals("jwt")) {
            throw new IllegalArgumentException(FORM);
        }
        Map<String, String> options = new HashMap<>();
        for (int i = 1; i < parts.length; i++) {
            int equals = parts[i].indexOf('=');
            String key = equals < 0 ? parts[i] : parts[i].substring(0, equals);
            if (equals < 0 || !KEYS.contains(key)) {
                throw new IllegalArgumentException("'" + key + "' is not an option of jwt; " + FORM);
            }
            if (options.put(key, parts[i].substring(equals + 1)) != null) {
                throw new IllegalArgumentException("'" + key + "' is set twice");
            }
        }
        options.values().removeIf(String::isEmpty);
        String method = options.get("sign-method");
        if (method == null) {
            throw new IllegalArgumentException("sign-method is missing; " + FORM);
        }
        String ttl = options.get("ttl");
        Path publicKey = path(options.get("pub-key"));
        Path privateKey = path(options.get("priv-key"));
        if (publicKey == null && privateKey == null) {
            throw new IllegalArgumentException("pub-key and priv-key are missing; " + FORM);
        }
        return new TokenSettings(
                ttl == null ? DEFAULT_JWT_TTL : GoDuration.parse(ttl), new Jwt(method, publicKey, privateKey));
    }

    private static @Nullable Path path(@Nullable String text) {
        try {
            return text == null ? null : Path.of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("'" + text + "' is not a valid path", e);
        }
    }
}
