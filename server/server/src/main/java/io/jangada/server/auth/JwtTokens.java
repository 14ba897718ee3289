package io.jangada.server.auth;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.server.config.TokenSettings;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * JSON Web Tokens with the claims of etcd ({@code username}, {@code revision}, {@code exp}, {@code nbf}) and the
 * optional claims {@code credential} and {@code jti}. All members have the same keys, so each accepts the tokens of the
 * others and of etcd.
 */
final class JwtTokens implements Tokens {
    private static final int MAX_CHECKED = 10_000;

    /** The memory of a checked token without the name of its user. */
    private static final long CHECKED_BYTES = 256;

    /** The library skips characters that are not Base64, so it would accept altered tokens. */
    private static final Pattern FORM = Pattern.compile("[\\w=-]++\\.[\\w=-]++\\.[\\w=-]++");

    private final JwtKeys keys;
    private final long ttlSeconds;
    private final InstantSource clock;
    /** The signed tokens of recent calls, because checking a signature takes long. */
    private final ChargedCache<TextDigest, Checked> checked;

    private record Checked(TokenClaims claims, long notBefore, long expiresAt) {}

    private JwtTokens(JwtKeys keys, Duration ttl, InstantSource clock, ClientBudget budget) {
        this.keys = keys;
        this.ttlSeconds = Math.max(1, ttl.toSeconds());
        this.clock = clock;
        this.checked = new ChargedCache<>(
                budget,
                MAX_CHECKED,
                token -> CHECKED_BYTES + 2L * token.claims().user().length());
    }

    /**
     * Reads the keys.
     *
     * @throws IllegalArgumentException if that is not possible; the message says why and what to do
     */
    static JwtTokens of(TokenSettings.Jwt settings, Duration ttl, ClientBudget budget) {
        return of(settings, ttl, InstantSource.system(), budget);
    }

    static JwtTokens of(TokenSettings.Jwt settings, Duration ttl, InstantSource clock, ClientBudget budget) {
        JwtTokens tokens = new JwtTokens(JwtKeys.read(settings), ttl, clock, budget);
        if (tokens.keys.signing() == null) {
            // Initializes the library, which would delay an event loop at the first request.
            var _ = tokens.signature();
        } else if (tokens.parse(tokens.issue(new TokenClaims("", 0), AuthState.EMPTY)) == null) {
            throw new IllegalArgumentException(
                    "the keys in pub-key and priv-key do not belong together. Use the files of one key pair");
        }
        return tokens;
    }

    private JsonWebSignature signature() {
        JsonWebSignature signature = new JsonWebSignature();
        // Otherwise, a client could choose a weaker algorithm.
        signature.setAlgorithmConstraints(
                new AlgorithmConstraints(AlgorithmConstraints.ConstraintType.PERMIT, keys.method()));
        // As etcd, accept short secrets and RSA keys. JwtKeys has checked the type.
        signature.setDoKeyValidation(false);
        return signature;
    }

    @Override
    public Optional<AuthRequest> preparation(AuthState state) {
        return Optional.empty();
    }

    @Override
    public String issue(TokenClaims claims, AuthState state) {
        if (keys.signing() == null) {
            throw new ServerException(ServerError.CANNOT_ISSUE_TOKENS);
        }
        JwtClaims content = new JwtClaims();
        content.setClaim("username", claims.user());
        content.setClaim("revision", claims.revision());
        content.setClaim("exp", now() + ttlSeconds);
        // Otherwise, a logout would end all tokens that the user got in the same second.
        content.setGeneratedJwtId();
        if (claims.credential() != null) {
            content.setClaim("credential", claims.credential());
        }
        JsonWebSignature signature = signature();
        signature.setAlgorithmHeaderValue(keys.method());
        signature.setHeader("typ", "JWT");
        signature.setPayload(content.toJson());
        signature.setKey(keys.signing());
        try {
            return signature.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalArgumentException("cannot sign tokens with " + keys.method() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public @Nullable TokenClaims check(String token, AuthState state, Duration age) {
        TextDigest digest = TextDigest.of(token);
        Checked known = checked.get(digest);
        if (known == null) {
            known = parse(token);
            if (known == null) {
                return null;
            }
            checked.put(digest, known);
        }
        long arrival = clock.instant().minus(age).getEpochSecond();
        return known.notBefore() <= now() && arrival < known.expiresAt() ? known.claims() : null;
    }

    /** Returns the content of a token, or null if its signature or its content is invalid. */
    private @Nullable Checked parse(String token) {
        if (!FORM.matcher(token).matches()) {
            return null;
        }
        try {
            JsonWebSignature signature = signature();
            signature.setCompactSerialization(token);
            signature.setKey(keys.checking());
            return signature.verifySignature() ? contentOf(JwtClaims.parse(signature.getPayload())) : null;
        } catch (JoseException | InvalidJwtException | MalformedClaimException | RuntimeException e) {
            // The library throws unchecked exceptions for headers and numbers of an unexpected type or size.
            return null;
        }
    }

    private static @Nullable Checked contentOf(JwtClaims claims) throws MalformedClaimException {
        String user = claims.getStringClaimValue("username");
        Number revision = claims.getClaimValue("revision", Number.class);
        if (user == null || revision == null) {
            return null;
        }
        NumericDate notBefore = claims.getNotBefore();
        NumericDate expiresAt = claims.getExpirationTime();
        return new Checked(
                // The revision of etcd is unsigned; the cast limits it to the largest long.
                new TokenClaims(user, (long) revision.doubleValue(), claims.getStringClaimValue("credential")),
                notBefore == null ? Long.MIN_VALUE : notBefore.getValue(),
                expiresAt == null ? Long.MAX_VALUE : expiresAt.getValue());
    }

    /** The signature is left out, because a client can turn it into another valid one. */
    @Override
    public Bytes idOf(String token) {
        return Bytes.wrap(HexFormat.of()
                .parseHex(TextDigest.of(token.substring(0, token.lastIndexOf('.')))
                        .hex()));
    }

    @Override
    public AuthRequest.EndToken end(String token, String user) {
        return new AuthRequest.EndToken(
                user, idOf(token), requireNonNull(parse(token)).expiresAt(), now());
    }

    @Override
    public Optional<AuthRequest> extension() {
        return Optional.empty();
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }
}
