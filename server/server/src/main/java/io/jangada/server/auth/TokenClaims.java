package io.jangada.server.auth;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.User;
import org.jspecify.annotations.Nullable;

/**
 * The content of a valid token.
 *
 * @param revision the revision of users and roles at which the token was issued
 * @param credential identifies the stored password for which the token was issued; null if the token does not say. The
 *     revision is not enough, because a restore with {@code --keep-revision} can set it back
 */
record TokenClaims(String user, long revision, @Nullable String credential) {

    /** Creates the claims of a token that does not identify the password. */
    TokenClaims(String user, long revision) {
        this(user, revision, null);
    }

    /** Returns the claims for a user who identifies in this state. */
    static TokenClaims of(String name, AuthState state) {
        User user = state.users().get(name);
        return new TokenClaims(name, state.revision(), user == null ? null : credentialOf(user));
    }

    /** The stored hash contains a random salt, so its digest does not help to guess the password. */
    private static String credentialOf(User user) {
        return TextDigest.of(user.since() + " " + user.passwordHash()).hex();
    }

    /** Returns whether the user still has the password for which the token was issued. */
    boolean areCurrent(User current) {
        return revision >= current.since() && (credential == null || credential.equals(credentialOf(current)));
    }
}
