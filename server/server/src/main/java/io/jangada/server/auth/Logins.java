package io.jangada.server.auth;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AuthRequest;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Exchanges passwords for tokens. */
public final class Logins {
    private final AccessControl access;
    private final Passwords passwords;

    public Logins(AccessControl access, Passwords passwords) {
        this.access = access;
        this.passwords = passwords;
    }

    /**
     * Checks a password and returns a token.
     *
     * @param whenCancelled sets the action that runs if the client cancels the login
     * @param changes executes a change of the replicated state, which is rarely necessary
     */
    public CompletableFuture<String> login(
            String user,
            String password,
            LoginConnection connection,
            Consumer<Runnable> whenCancelled,
            Function<AuthRequest, CompletableFuture<?>> changes) {
        AuthState state = access.state();
        if (!state.isEnabled()) {
            return CompletableFuture.failedFuture(new ServerException(ServerError.AUTH_NOT_ENABLED));
        }
        // If the password changes meanwhile, the token is older than the new one and therefore invalid.
        TokenClaims claims = TokenClaims.of(user, state);
        CompletableFuture<?> checked = passwords.check(user, password, state, connection);
        whenCancelled.accept(() -> checked.cancel(false));
        return checked.thenCompose(correct -> access.tokens()
                        .preparation(access.state())
                        .<CompletableFuture<?>>map(changes)
                        .orElseGet(() -> CompletableFuture.completedFuture(null)))
                .thenApply(prepared -> {
                    AuthState latest = access.state();
                    if (!latest.isEnabled()) {
                        throw new ServerException(ServerError.AUTH_NOT_ENABLED);
                    }
                    return access.tokens().issue(claims, latest);
                });
    }
}
