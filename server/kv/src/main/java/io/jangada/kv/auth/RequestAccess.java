package io.jangada.kv.auth;

import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.kv.model.StateReportRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Decides which requests a user may send. docs/server/security.md has the table. */
public final class RequestAccess {
    private RequestAccess() {}

    /**
     * Checks a request from the log and returns its content.
     *
     * @param leaseKeys runs an action for each key that is attached to a lease
     * @throws KvException if the user may not send it, or if it has no user although authentication is enabled
     */
    public static KvRequest admit(AuthState state, KvRequest request, BiConsumer<Long, Consumer<Bytes>> leaseKeys) {
        if (!state.isEnabled()) {
            return request.content();
        }
        if (!(request instanceof AuthorizedRequest authorized)) {
            if (!isOfServer(request)) {
                // A member that did not know yet that authentication is enabled has accepted it.
                throw new KvException(KvError.USER_EMPTY);
            }
            return request;
        }
        if (!authorized.isOfServer()) {
            User user = state.users().get(authorized.user());
            Access access = state.accessOf(authorized.user());
            if (user == null
                    || access == null
                    || user.since() != authorized.since()
                    || mayHaveEnded(state, user, authorized)) {
                throw new KvException(KvError.OLD_CREDENTIALS);
            }
            check(access, authorized.request(), leaseKeys);
        }
        return authorized.request();
    }

    /** A member that has not applied the upgrade names no token. It repeats the request after it has caught up. */
    private static boolean mayHaveEnded(AuthState state, User user, AuthorizedRequest request) {
        Bytes token = request.token();
        return token == null
                ? state.logoutsOf(user).findAny().isPresent()
                : state.endedTokens().containsKey(token);
    }

    /** Returns whether only servers create such a request, or whether a client without a user may cause it too. */
    private static boolean isOfServer(KvRequest request) {
        return request instanceof LeaseRenewRequest
                || (request instanceof LeaseRevokeRequest revoke && revoke.renewedAt() != LeaseRevokeRequest.ANY)
                || request instanceof AlarmChangeRequest
                || request instanceof StateMarkRequest
                || request instanceof StateReportRequest
                || request instanceof RecoveryRequest
                || request instanceof AuthRequest.SetTokenKey
                || request instanceof AuthRequest.ExtendTokens;
    }

    /**
     * Checks a request of a user.
     *
     * @param leaseKeys returns the keys that are attached to a lease
     * @throws KvException with {@link KvError#PERMISSION_DENIED}
     */
    public static void check(Access access, KvRequest request, LongFunction<List<Bytes>> leaseKeys) {
        check(access, request, (lease, action) -> leaseKeys.apply(lease).forEach(action));
    }

    private static void check(Access access, KvRequest request, BiConsumer<Long, Consumer<Bytes>> leaseKeys) {
        if (access.isRoot()) {
            return;
        }
        if (request instanceof RangeRequest range) {
            Access.require(access.mayRead(range.key(), range.rangeEnd()));
        } else if (request instanceof PutRequest put) {
            Access.require(access.mayWrite(put.key(), Bytes.EMPTY));
            Access.require(!put.prevKv() || access.mayRead(put.key(), Bytes.EMPTY));
            if (put.lease() != 0) {
                checkLease(access, put.lease(), leaseKeys);
            }
        } else if (request instanceof DeleteRangeRequest delete) {
            Access.require(access.mayWrite(delete.key(), delete.rangeEnd()));
            Access.require(!delete.prevKv() || access.mayRead(delete.key(), delete.rangeEnd()));
        } else if (request instanceof TxnRequest txn) {
            for (Compare compare : txn.compare()) {
                Access.require(access.mayRead(compare.key(), compare.rangeEnd()));
            }
            txn.success().forEach(step -> check(access, step, leaseKeys));
            txn.failure().forEach(step -> check(access, step, leaseKeys));
        } else if (request instanceof LeaseRevokeRequest revoke) {
            checkLease(access, revoke.id(), leaseKeys);
        } else {
            Access.require(!isForRoot(request));
        }
    }

    /** The end of a lease deletes its keys. */
    private static void checkLease(Access access, long lease, BiConsumer<Long, Consumer<Bytes>> leaseKeys) {
        leaseKeys.accept(lease, key -> Access.require(access.mayWrite(key, Bytes.EMPTY)));
    }

    private static boolean isForRoot(KvRequest request) {
        return request instanceof CompactRequest
                || request instanceof AlarmChangeRequest
                || request instanceof RecoveryRequest
                || request instanceof AuthRequest;
    }
}
