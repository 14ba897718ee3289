package io.jangada.server.auth;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.server.config.TokenSettings;
import io.jangada.server.net.ClientBudget;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Issues and checks the tokens with which users identify. Every member accepts the tokens of the others. */
public interface Tokens {

    /** Returns the type of tokens that the settings request. Reads the files with the keys. */
    static Tokens of(TokenSettings settings, ClientBudget budget) {
        TokenSettings.Jwt jwt = settings.jwt();
        return jwt == null
                ? simple(settings.ttl(), InstantSource.system(), new SecureRandom(), budget)
                : JwtTokens.of(jwt, settings.ttl(), budget);
    }

    /** Returns simple tokens, whose IDs come from this source. */
    static Tokens simple(Duration ttl, InstantSource clock, Random ids, ClientBudget budget) {
        return new SimpleTokens(ttl, clock, ids, budget);
    }

    /** Returns a change that the cluster needs before this member can issue tokens. */
    Optional<AuthRequest> preparation(AuthState state);

    /**
     * Returns a new token for a user who has just identified with the password.
     *
     * @param claims the user, and the revision at which the password was checked
     */
    String issue(TokenClaims claims, AuthState state);

    /**
     * Returns the content of a token, or null if it is invalid or had expired when its request arrived.
     *
     * @param age the time since the request arrived
     */
    @Nullable
    TokenClaims check(String token, AuthState state, Duration age);

    /** Returns the ID of a token that has passed {@link #check}. All spellings of the token have this ID. */
    Bytes idOf(String token);

    /** Returns the change that ends a token of this user, which has passed {@link #check}. */
    AuthRequest.EndToken end(String token, String user);

    /** Returns a change that extends the validity of the tokens that clients have used on this member. */
    Optional<AuthRequest> extension();
}
