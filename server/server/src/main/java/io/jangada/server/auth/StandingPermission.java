package io.jangada.server.auth;

import io.jangada.kv.auth.Access;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.RequestAccess;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.server.net.ServerException;
import java.lang.ref.WeakReference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The permission of a call that lasts: a watch, a stream of renewals, or the wait for a lock. It outlives the token of
 * the client, but ends when the user logs out, loses the permission, gets another password or is deleted. The
 * constructors throw as the methods of {@link AccessControl} do. Thread-safe.
 */
public final class StandingPermission {
    private final AccessControl control;
    private final Caller caller;
    private final @Nullable KvRequest request;
    /** The user at the first check with authentication enabled. */
    private @Nullable User user;

    /** The state at the last successful check. Weak, so that idle calls keep no old states in memory. */
    private @Nullable WeakReference<AuthState> checked;

    /** Creates the permission to read a range of keys. */
    public StandingPermission(AccessControl control, Caller caller, Bytes key, Bytes rangeEnd) {
        this(control, caller, RangeRequest.of(key, rangeEnd));
    }

    /**
     * Creates the permission for a request.
     *
     * @param request null if the call needs only a user
     */
    public StandingPermission(AccessControl control, Caller caller, @Nullable KvRequest request) {
        this.control = control;
        this.caller = caller;
        this.request = request;
        check();
    }

    /** Throws {@link KvException} if the permission has ended. Call this before each response or change. */
    public synchronized void check() {
        if (checked == null || !checked.refersTo(control.state())) {
            access();
        }
    }

    private Access accessIn(AuthState state) {
        if (user == null) {
            try {
                user = control.userOf(caller, state);
            } catch (ServerException e) {
                // If authentication was enabled during the call, its token is from an earlier time.
                throw checked == null ? e : new KvException(KvError.OLD_CREDENTIALS);
            }
        }
        User current = state.users().get(user.name());
        if (current == null || current.since() != user.since() || control.isLoggedOut(caller, state)) {
            throw new KvException(KvError.OLD_CREDENTIALS);
        }
        return AccessControl.accessOf(user.name(), state);
    }

    /** Checks the permission, and returns the current permissions of its user. */
    public synchronized Access access() {
        AuthState now = control.state();
        Access access = now.isEnabled() ? accessIn(now) : Access.ALL;
        if (request != null) {
            RequestAccess.check(access, request, lease -> List.of());
        }
        checked = checked != null && checked.refersTo(now) ? checked : new WeakReference<>(now);
        return access;
    }
}
