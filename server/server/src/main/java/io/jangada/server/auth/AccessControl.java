package io.jangada.server.auth;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.auth.Access;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.RequestAccess;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decides which requests a caller may send. Without authentication, everything is permitted. All methods throw
 * {@link KvException} or {@link ServerException} if the credentials are missing or invalid, or do not permit the
 * request. Thread-safe.
 */
public final class AccessControl {
    private final KeyValueStore store;
    private final Tokens tokens;
    private final boolean certificates;

    /** @param certificates whether the common name of a client certificate is the name of a user */
    public AccessControl(KeyValueStore store, Tokens tokens, boolean certificates) {
        this.store = store;
        this.tokens = tokens;
        this.certificates = certificates;
    }

    public Tokens tokens() {
        return tokens;
    }

    /** Returns a token of a user who has just identified. */
    public String tokenFor(String user) {
        return tokens.issue(TokenClaims.of(user, store.auth()), store.auth());
    }

    /** Returns a new random key, with which the members sign tokens. */
    public static Bytes newTokenKey() {
        return SimpleTokens.newKey();
    }

    /** Returns the current users, roles and permissions. */
    public AuthState state() {
        return store.auth();
    }

    /** Returns the user of a caller. Call this only if authentication is enabled. */
    public User userOf(Caller caller) {
        return userOf(caller, store.auth());
    }

    /** Returns the name of a caller's user, for the log; empty without authentication or valid credentials. */
    public String nameOf(Caller caller) {
        try {
            return store.auth().isEnabled() ? userOf(caller).name() : "";
        } catch (KvException | ServerException e) {
            return "";
        }
    }

    User userOf(Caller caller, AuthState state) {
        String token = caller.token();
        if (token != null) {
            TokenClaims claims = tokens.check(token, state, caller.age());
            User user = claims == null ? null : state.users().get(claims.user());
            if (claims == null || user == null || isLoggedOut(caller, state)) {
                throw new ServerException(ServerError.INVALID_TOKEN);
            }
            if (!claims.areCurrent(user)) {
                throw new KvException(KvError.OLD_CREDENTIALS);
            }
            return user;
        }
        String name = certificates ? caller.certificateName() : null;
        if (name == null) {
            throw new KvException(KvError.USER_EMPTY);
        }
        User user = state.users().get(name);
        if (user == null) {
            throw new KvException(KvError.PERMISSION_DENIED);
        }
        return user;
    }

    /** Returns whether a logout has ended the token of a caller. The token must have been valid at some time. */
    boolean isLoggedOut(Caller caller, AuthState state) {
        return !state.endedTokens().isEmpty() && state.endedTokens().containsKey(tokenIdOf(caller));
    }

    private Bytes tokenIdOf(Caller caller) {
        String token = caller.token();
        return token == null ? Bytes.EMPTY : tokens.idOf(token);
    }

    /** Returns the current permissions of a caller. */
    public Access accessOf(Caller caller) {
        return accessOf(caller, store.auth());
    }

    private Access accessOf(Caller caller, AuthState state) {
        return !state.isEnabled() || caller.isServer()
                ? Access.ALL
                : accessOf(userOf(caller, state).name(), state);
    }

    static Access accessOf(String user, AuthState state) {
        Access access = state.accessOf(user);
        if (access == null) {
            throw new KvException(KvError.PERMISSION_DENIED);
        }
        return access;
    }

    /** Requires a valid user. */
    public void requireUser(Caller caller) {
        accessOf(caller, store.auth());
    }

    /** Requires a user with the role root. */
    public void requireRoot(Caller caller) {
        if (!accessOf(caller, store.auth()).isRoot()) {
            throw new KvException(KvError.PERMISSION_DENIED);
        }
    }

    /**
     * Requires the permissions for a request. Keys that are attached to leases are only checked when the store applies
     * the request.
     */
    public void require(Caller caller, KvRequest request) {
        require(caller, request, store.auth());
    }

    private void require(Caller caller, KvRequest request, AuthState state) {
        RequestAccess.check(accessOf(caller, state), request, lease -> List.of());
    }

    /** Requires the permission to read each of these keys. */
    public void requireRead(Caller caller, List<Bytes> keys) {
        Access access = accessOf(caller, store.auth());
        if (!keys.stream().allMatch(key -> access.mayRead(key, Bytes.EMPTY))) {
            throw new KvException(KvError.PERMISSION_DENIED);
        }
    }

    /**
     * Returns the request to propose: with the user, so that the store checks the permissions again when it applies the
     * request. Without authentication, that is the request itself.
     */
    public KvRequest authorized(Caller caller, KvRequest request) {
        AuthState state = store.auth();
        if (!state.isEnabled() || caller.isServer()) {
            return state.ofServer(request);
        }
        User user = userOf(caller, state);
        RequestAccess.check(accessOf(user.name(), state), request, lease -> List.of());
        Bytes token = state.settings().upgraded() ? tokenIdOf(caller) : null;
        return new AuthorizedRequest(user.name(), user.since(), token, request);
    }

    /**
     * Reads data with the permissions for this request. They are checked again after the read if they have changed, so
     * the caller never receives data that was written after the permission was revoked.
     */
    public <T> T read(Caller caller, KvRequest request, Supplier<T> read) {
        AuthState before = store.auth();
        require(caller, request, before);
        T data = read.get();
        AuthState after = store.auth();
        if (after != before) {
            require(caller, request, after);
        }
        return data;
    }
}
