package io.jangada.server.auth;

import io.grpc.Status;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.AuthRequest;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;

/** Creates the changes that end tokens. */
public final class Logouts {
    /** The most logouts of one user whose tokens have not expired. Each member keeps them in its heap. */
    private static final int MAX_PER_USER = 1_000;

    private static final String REMEDY = ". To end all tokens of the user, change its password";

    private Logouts() {}

    /** Returns the change that ends the token of a caller. Throws as {@link AccessControl} does if there is none. */
    public static AuthRequest of(Caller caller, AccessControl access) {
        AuthState state = access.state();
        if (!state.isEnabled()) {
            throw new ServerException(ServerError.AUTH_NOT_ENABLED);
        }
        User user = access.userOf(caller, state);
        String token = caller.token();
        if (token == null) {
            throw rejected(Status.INVALID_ARGUMENT, "the call has a certificate but no token. Send the token to end");
        }
        if (!state.settings().upgraded()) {
            throw rejected(Status.FAILED_PRECONDITION, "the cluster does not record logouts yet. Retry" + REMEDY);
        }
        AuthRequest.EndToken end = access.tokens().end(token, user.name());
        long unexpired = state.logoutsOf(user)
                .filter(ended -> ended.expiresAt() > end.now())
                .count();
        if (unexpired >= MAX_PER_USER) {
            throw rejected(
                    Status.FAILED_PRECONDITION,
                    "the user has ended " + MAX_PER_USER + " tokens that have not expired" + REMEDY);
        }
        return end;
    }

    private static ExplainedException rejected(Status status, String reason) {
        return new ExplainedException(status.withDescription("etcdserver: cannot log out: " + reason));
    }
}
